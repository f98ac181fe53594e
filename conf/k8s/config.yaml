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
      management.writes = true
      # The ConfigMap estafette-data, or a volume that all pods mount.
      data.path = "/data"
      channel.port = 25521
    }
