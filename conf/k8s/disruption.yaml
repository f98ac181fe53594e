# Draining a node may evict one worker at a time. The coordinator must be moved by hand.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: estafette-worker
  labels:
    app: estafette
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: estafette
      role: worker
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: estafette-coordinator
  labels:
    app: estafette
spec:
  maxUnavailable: 0
  selector:
    matchLabels:
      app: estafette
      role: coordinator
