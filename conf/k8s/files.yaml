# A pod from which `kubectl cp` copies the run's folder after the run. It ends after an hour.
apiVersion: v1
kind: Pod
metadata:
  name: estafette-files
  labels:
    app: estafette
    role: files
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  # As a container's first process, sleep ignores SIGTERM.
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: files
      image: localhost/estafette:latest
      imagePullPolicy: IfNotPresent
      command: ["sleep", "3600"]
      resources:
        requests:
          cpu: 100m
          memory: 64Mi
        limits:
          memory: 256Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: ["ALL"]
      volumeMounts:
        - name: runs
          mountPath: /runs
          readOnly: true
  volumes:
    - name: runs
      persistentVolumeClaim:
        claimName: runs-estafette-coordinator-0
