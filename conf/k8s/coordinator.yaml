apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: estafette-coordinator
  labels:
    app: estafette
    role: coordinator
spec:
  # A second replica would be another run. A StatefulSet never starts a pod while its predecessor exists.
  replicas: 1
  serviceName: estafette-coordinator
  selector:
    matchLabels:
      app: estafette
      role: coordinator
  template:
    metadata:
      labels:
        app: estafette
        role: coordinator
    spec:
      serviceAccountName: estafette
      automountServiceAccountToken: false
      # Time for the last checkpoint and validation, and for the nodes to leave.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: estafette
          image: localhost/estafette:latest
          # Otherwise :latest is pulled at each start, though the machine has the image.
          imagePullPolicy: IfNotPresent
          # --job begins the run or resumes it. --resume lets a changed run.conf change it.
          command: ["/opt/estafette/bin/estafette"]
          args:
            - train
            - /etc/estafette/run.conf
            - --job
            - --resume
            - --plain
            - --out=/runs/run
            - --nodes-only
            - --set=cluster.host=$(POD_IP)
            - --set=cluster.port=25520
            - --set=management.host=$(POD_IP)
            - --set=management.port=8558
            - --set=security.keys=/etc/estafette-keys
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: TMPDIR
              value: /tmp
            # Native libraries are unpacked there: the root file system cannot be written to.
            - name: XDG_CACHE_HOME
              value: /tmp
          ports:
            - name: control
              containerPort: 25520
              protocol: TCP
            - name: tensors
              containerPort: 25521
              protocol: UDP
            - name: management
              containerPort: 8558
              protocol: TCP
          startupProbe:
            httpGet:
              path: /alive
              port: management
              scheme: HTTPS
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /alive
              port: management
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /ready
              port: management
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: "2"
              memory: 3Gi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: runs
              mountPath: /runs
            - name: run-conf
              mountPath: /etc/estafette
              readOnly: true
            - name: data
              mountPath: /data
              readOnly: true
            - name: keys
              mountPath: /etc/estafette-keys
              readOnly: true
            - name: shm
              mountPath: /dev/shm
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: run-conf
          configMap:
            name: estafette
        - name: data
          configMap:
            name: estafette-data
        - name: keys
          secret:
            secretName: estafette-keys
            # 0440 in octal: the group may read.
            defaultMode: 288
        # The default of 64 MiB is too small for Aeron's log buffers. This counts towards the memory limit.
        - name: shm
          emptyDir:
            medium: Memory
            sizeLimit: 1Gi
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: runs
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 20Gi
