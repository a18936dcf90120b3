apiVersion: batch/v1
kind: CronJob
metadata:
  name: quorate-backup
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: backup
              command: [sh, -c, 'exec quorate backup "/backups/day-`date +%u`.db" --endpoints https://quorate:2379']
              env:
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
