apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  template:
    spec:
      containers:
        - name: quorate
          env:
            # The variables of a patch come first, and later ones refer to these two.
            - name: ETCD_NAME
            - name: NAMESPACE
            - name: ETCD_INITIAL_CLUSTER
              value: quorate-0=https://quorate-0.quorate-members:2380,quorate-1=https://quorate-1.quorate-members:2380,quorate-2=https://quorate-2.quorate-members:2380
            - name: ETCD_INITIAL_ADVERTISE_PEER_URLS
              value: https://$(ETCD_NAME).quorate-members:2380
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: https://$(ETCD_NAME).quorate-members.$(NAMESPACE).svc:2379
            - name: ETCD_LISTEN_CLIENT_URLS
              value: https://0.0.0.0:2379
            - name: ETCD_LISTEN_PEER_URLS
              value: https://0.0.0.0:2380
            - name: ETCD_CERT_FILE
              value: /etc/quorate/tls/tls.crt
            - name: ETCD_KEY_FILE
              value: /etc/quorate/tls/tls.key
            - name: ETCD_TRUSTED_CA_FILE
              value: /etc/quorate/tls/ca.crt
            - name: ETCD_CLIENT_CERT_AUTH
              value: "true"
            - name: ETCD_PEER_CERT_FILE
              value: /etc/quorate/tls/tls.crt
            - name: ETCD_PEER_KEY_FILE
              value: /etc/quorate/tls/tls.key
            - name: ETCD_PEER_TRUSTED_CA_FILE
              value: /etc/quorate/tls/ca.crt
            - name: ETCD_PEER_CLIENT_CERT_AUTH
              value: "true"
            # For commands in the pod.
            - name: ETCDCTL_ENDPOINTS
              value: https://quorate:2379
            - name: ETCDCTL_CACERT
              value: /etc/quorate/tls/ca.crt
            - name: ETCDCTL_CERT
              value: /etc/quorate/tls/tls.crt
            - name: ETCDCTL_KEY
              value: /etc/quorate/tls/tls.key
          volumeMounts:
            - name: tls
              mountPath: /etc/quorate/tls
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: quorate-tls
            defaultMode: 0440
