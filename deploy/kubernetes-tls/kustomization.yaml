# The same servers with mTLS for clients and peers. Create the secret quorate-tls first (docs/install.md), then:
#   kubectl apply -k deploy/kubernetes-tls
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
patches:
  - path: servers.yaml
  - path: backup.yaml
