# Saves the whole cluster every night, and keeps one file for each day of the week.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: quorate-backup
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 14400
      template:
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: quorate
              command: [sh, -c, 'exec quorate backup "/backups/day-`date +%u`.db" --endpoints quorate:2379']
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 512Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: tmp
                  mountPath: /tmp
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: quorate-backups
            - name: tmp
              emptyDir: {}
---
# Seven backups of 3 GiB, and one that is being written.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: quorate-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 30Gi
