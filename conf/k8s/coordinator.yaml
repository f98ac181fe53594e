# Kubernetes replaces the pod of a Job until it exits with status 0, which means that the run has
# finished or was stopped.
apiVersion: batch/v1
kind: Job
metadata:
  name: estafette-coordinator
  labels:
    app: estafette
    role: coordinator
spec:
  # A pod starts only when its predecessor has ended, and so has written its checkpoint.
  podReplacementPolicy: Failed
  backoffLimit: 10
  # See docs/exit-statuses.md.
  podFailurePolicy:
    rules:
      # An eviction or a signal is no failure of the run.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
      - action: Ignore
        onExitCodes:
          operator: In
          values: [130, 143]
      # Wrong settings and a divergence need a person.
      - action: FailJob
        onExitCodes:
          operator: In
          values: [2, 7]
  template:
    metadata:
      labels:
        app: estafette
        role: coordinator
    spec:
      restartPolicy: Never
      serviceAccountName: estafette
      automountServiceAccountToken: false
      # Time for the last checkpoint and validation, and for the nodes to leave.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        # Otherwise each new pod opens all private files of the run to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: estafette
          image: localhost/estafette:latest
          # Otherwise :latest is pulled at each start, though the machine has the image.
          imagePullPolicy: IfNotPresent
          # --job begins the run, or goes on with it if work is left.
          command: ["/opt/estafette/bin/estafette"]
          args:
            - train
            - /etc/estafette/run.conf
            - --job
            # To go on after a stop or a divergence, or with a changed run.conf:
            # - --resume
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
            # The next pod need not download and tokenize again.
            - name: ESTAFETTE_CACHE
              value: /runs/cache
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
          # The port opens once the data and the model are ready, for which this allows a week.
          startupProbe:
            httpGet:
              path: /alive
              port: management
              scheme: HTTPS
            periodSeconds: 5
            failureThreshold: 120960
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
        - name: runs
          persistentVolumeClaim:
            claimName: runs-estafette-coordinator-0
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
