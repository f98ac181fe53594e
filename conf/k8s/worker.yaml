apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: estafette-worker
  labels:
    app: estafette
    role: worker
spec:
  replicas: 3
  # Workers need not start in order.
  podManagementPolicy: Parallel
  serviceName: estafette-worker
  selector:
    matchLabels:
      app: estafette
      role: worker
  template:
    metadata:
      labels:
        app: estafette
        role: worker
    spec:
      serviceAccountName: estafette
      # The token is for `--join kubernetes:…`; with `dns:` set it to false and leave rbac.yaml out.
      automountServiceAccountToken: true
      # Longer than cluster.leave-within, so that the current round is submitted.
      terminationGracePeriodSeconds: 60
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
          # --key: a replaced pod takes its predecessor's place. --stay: a coordinator that is
          # restarted finds its workers waiting. --threads: the CPU request below; without a CPU
          # limit, a pod sees all cores of its machine.
          command: ["/opt/estafette/bin/estafette"]
          args:
            - node
            - --join
            - kubernetes:app=estafette,role=coordinator
            - --stay
            - --workers
            - "1"
            - --threads
            - "2"
            - --key
            - $(POD_NAME)
            - --host
            - $(POD_IP)
            - --port
            - "25520"
            - --set
            - channel.port=25521
            - --set
            - cluster.leave-within=45s
            - --set
            - management.host="$(POD_IP)"
            - --set
            - management.port=8558
            - --set
            - security.keys=/etc/estafette-keys
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: TMPDIR
              value: /tmp
            # Native libraries are unpacked there: the root file system cannot be written to.
            - name: XDG_CACHE_HOME
              value: /tmp
            - name: ESTAFETTE_OPTS
              value: -Destafette.log=/tmp/node.log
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
