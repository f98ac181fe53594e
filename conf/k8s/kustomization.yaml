# kubectl apply -k conf/k8s, after the keys, the data and the volume:
#   estafette keys create --out keys
#   kubectl create secret generic estafette-keys --from-file=keys
#   kubectl create configmap estafette-data --from-file=docs
#   kubectl apply -f conf/k8s/volume.yaml
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rbac.yaml
  - services.yaml
  - config.yaml
  - coordinator.yaml
  - worker.yaml
  - disruption.yaml
  - network.yaml
