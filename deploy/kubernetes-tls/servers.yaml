# Generated from deploy/helm/quorate. Put your changes into kustomization.yaml, as patches.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate-members
  labels:
    app.kubernetes.io/name: quorate
data:
  ETCD_INITIAL_CLUSTER: quorate-0=https://quorate-0.quorate-members:2380,quorate-1=https://quorate-1.quorate-members:2380,quorate-2=https://quorate-2.quorate-members:2380
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  template:
    spec:
      containers:
      - name: quorate
        env:
        - name: ETCD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: QUORATE_MEMORY
          valueFrom:
            resourceFieldRef:
              resource: limits.memory
        - name: ETCD_INITIAL_CLUSTER_STATE
          value: auto
        - name: ETCD_INITIAL_ADVERTISE_PEER_URLS
          value: https://$(ETCD_NAME).quorate-members:2380
        - name: ETCD_ADVERTISE_CLIENT_URLS
          value: https://$(ETCD_NAME).quorate-members.$(NAMESPACE).svc:2379
        - name: ETCD_LISTEN_CLIENT_URLS
          value: https://0.0.0.0:2379
        - name: ETCD_LISTEN_PEER_URLS
          value: https://0.0.0.0:2380
        - name: ETCD_CERT_FILE
          value: /etc/quorate/tls/server/tls.crt
        - name: ETCD_KEY_FILE
          value: /etc/quorate/tls/server/tls.key
        - name: ETCD_TRUSTED_CA_FILE
          value: /etc/quorate/tls/server/ca.crt
        - name: ETCD_CLIENT_CERT_AUTH
          value: 'true'
        - name: ETCD_PEER_CERT_FILE
          value: /etc/quorate/tls/peer/tls.crt
        - name: ETCD_PEER_KEY_FILE
          value: /etc/quorate/tls/peer/tls.key
        - name: ETCD_PEER_TRUSTED_CA_FILE
          value: /etc/quorate/tls/peer/ca.crt
        - name: ETCD_PEER_CLIENT_CERT_AUTH
          value: 'true'
        - name: ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION
          value: 'true'
        - name: ETCD_PEER_CERT_ALLOWED_HOSTNAME
          value: $(ETCD_NAME).quorate-members
        - name: ETCDCTL_ENDPOINTS
          value: https://$(ETCD_NAME).quorate-members:2379
        - name: ETCDCTL_CACERT
          value: /etc/quorate/tls/root/ca.crt
        - name: ETCDCTL_CERT
          value: /etc/quorate/tls/root/tls.crt
        - name: ETCDCTL_KEY
          value: /etc/quorate/tls/root/tls.key
        - name: ETCD_AUTO_COMPACTION_RETENTION
          value: 1h
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: data
          mountPath: /var/lib/quorate
        - name: server
          mountPath: /etc/quorate/tls/server
          readOnly: true
        - name: peer
          mountPath: /etc/quorate/tls/peer
          readOnly: true
        - name: root
          mountPath: /etc/quorate/tls/root
          readOnly: true
      volumes:
      - name: tmp
        emptyDir: {}
      - name: server
        secret:
          secretName: quorate-tls
          defaultMode: 288
      - name: peer
        secret:
          secretName: quorate-tls
          defaultMode: 288
      - name: root
        secret:
          secretName: quorate-tls
          defaultMode: 288
