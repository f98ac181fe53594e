# Nodes can reach each other; clients of the management port need a label. Probes come from the pod's host,
# which most network plugins admit anyway.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: estafette
  labels:
    app: estafette
spec:
  podSelector:
    matchLabels:
      app: estafette
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: estafette
      ports:
        - port: control
          protocol: TCP
        - port: tensors
          protocol: UDP
        - port: management
          protocol: TCP
    - from:
        - podSelector:
            matchLabels:
              estafette-management: "true"
      ports:
        - port: management
          protocol: TCP
