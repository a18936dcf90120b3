# Generated from deploy/helm/quorate. Put your changes into kustomization.yaml, as patches.
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - name: client
      port: 2379
      targetPort: client
---
# Gives each server a name, such as quorate-0.quorate-members.
apiVersion: v1
kind: Service
metadata:
  name: quorate-members
  labels:
    app.kubernetes.io/name: quorate
spec:
  clusterIP: None
  # Servers must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - name: client
      port: 2379
      targetPort: client
    - name: peer
      port: 2380
      targetPort: peer
