# Draining a node evicts one worker at a time. The coordinator has no budget: it writes a checkpoint,
# and its next pod goes on from there.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: estafette-worker
  labels:
    app: estafette
spec:
  maxUnavailable: 1
  # Workers that wait for a run are not ready, and would otherwise block every drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: estafette
      role: worker
