# Generated from deploy/helm/quorate. Put your changes into kustomization.yaml, as patches.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: quorate-backup
  labels:
    app.kubernetes.io/name: quorate
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
          - name: backup
            env:
            - name: ETCDCTL_ENDPOINTS
              value: https://quorate:2379
            - name: ETCDCTL_CACERT
              value: /etc/quorate/tls/root/ca.crt
            - name: ETCDCTL_CERT
              value: /etc/quorate/tls/root/tls.crt
            - name: ETCDCTL_KEY
              value: /etc/quorate/tls/root/tls.key
            volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: backups
              mountPath: /backups
            - name: root
              mountPath: /etc/quorate/tls/root
              readOnly: true
          volumes:
          - name: tmp
            emptyDir: {}
          - name: backups
            persistentVolumeClaim:
              claimName: quorate-backups
          - name: root
            secret:
              secretName: quorate-tls
              defaultMode: 288
