# The run's configuration; see docs/configuration.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: estafette
  labels:
    app: estafette
data:
  run.conf: |
    estafette {
      name = "cluster"
      recipe = async-local-sgd
      workers.count = 3
      # Whether those who have the password may pause, change and stop the run.
      management.writes = false
      # The ConfigMap estafette-data, or a volume that all pods mount.
      data.path = "/data"
      # The pod network's MTU is 1500 bytes; larger datagrams would be fragmented.
      channel { mtu = 1408,  port = 25521 }
    }
