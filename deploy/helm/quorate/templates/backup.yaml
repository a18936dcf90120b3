{{- if .Values.backup.enabled -}}
apiVersion: batch/v1
kind: CronJob
{{ include "quorate.metadata" (list . "-backup") }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  {{- if not .Values.replicas }}
  suspend: true
  {{- end }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 14400
      template:
        {{- $claim := .Values.backup.claim | default (print (include "quorate.name" .) "-backups") }}
        {{- include "quorate.jobPod" (dict
              "context" .
              "name" "backup"
              "script" (printf "exec quorate backup \"/backups/`date +%s`\"" .Values.backup.file)
              "volume" (dict "persistentVolumeClaim" (dict "claimName" $claim))
              "mountPath" "/backups") | nindent 8 }}
{{- if not .Values.backup.claim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "quorate.metadata" (list . "-backups") }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.backup.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
{{- end }}
{{- end }}
