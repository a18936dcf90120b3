# Three servers. Name your image, then: kubectl apply -k deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - servers.yaml
  - backup.yaml
images:
  - name: quorate
    newName: registry.example.com/quorate
    newTag: latest
