# Headless services. They also publish pods that are not ready, or no node could join.
apiVersion: v1
kind: Service
metadata:
  name: estafette-coordinator
  labels:
    app: estafette
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: estafette
    role: coordinator
  ports:
    - name: control
      port: 25520
      protocol: TCP
      targetPort: control
    - name: tensors
      port: 25521
      protocol: UDP
      targetPort: tensors
    - name: management
      port: 8558
      protocol: TCP
      targetPort: management
---
apiVersion: v1
kind: Service
metadata:
  name: estafette-worker
  labels:
    app: estafette
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: estafette
    role: worker
  ports:
    - name: control
      port: 25520
      protocol: TCP
      targetPort: control
    - name: tensors
      port: 25521
      protocol: UDP
      targetPort: tensors
    - name: management
      port: 8558
      protocol: TCP
      targetPort: management
