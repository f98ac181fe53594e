# The run's folder and the coordinator's cache. kustomization.yaml leaves it out, so that
# `kubectl delete -k` never deletes a model.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: runs-estafette-coordinator-0
  labels:
    app: estafette
spec:
  accessModes: ["ReadWriteOnce"]
  resources:
    requests:
      storage: 20Gi
