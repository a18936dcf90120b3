# Generated from deploy/helm/quorate. Put your changes into kustomization.yaml, as patches.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: quorate-backups
  labels:
    app.kubernetes.io/name: quorate
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 30Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: quorate-backup
  labels:
    app.kubernetes.io/name: quorate
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 14400
      template:
        metadata:
          labels:
            app.kubernetes.io/name: quorate-job
        spec:
          restartPolicy: Never
          # Kubernetes would add variables with the names of services, such as QUORATE_PORT.
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              command: [sh, -c, 'exec quorate backup "/backups/`date +day-%u.db`"']
              env:
                - name: ETCDCTL_ENDPOINTS
                  value: http://quorate:2379
              image: quorate
              terminationMessagePolicy: FallbackToLogsOnError
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 100m
                  memory: 256Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: tmp
                  mountPath: /tmp
                - name: backups
                  mountPath: /backups
          volumes:
            - name: tmp
              emptyDir: {}
            - name: backups
              persistentVolumeClaim:
                claimName: quorate-backups
