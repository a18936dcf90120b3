{{- if and .Values.tenants .Values.replicas -}}
apiVersion: v1
kind: ConfigMap
{{ include "quorate.metadata" (list . "-tenants") }}
data:
  tenants.json: |
    {{- pick .Values "tenants" | toPrettyJson | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
{{ include "quorate.metadata" (list . "-tenants") }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    # The job stays, because its log names the tenants that are not listed.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 1
  ttlSecondsAfterFinished: 86400
  template:
    {{- include "quorate.jobPod" (dict
          "context" .
          "name" "tenants"
          "script" (printf "exec quorate tenant apply /etc/quorate/tenants/tenants.json --members %v --wait %s" .Values.replicas .Values.jobs.wait)
          "volume" (dict "configMap" (dict "name" (print (include "quorate.name" .) "-tenants")))
          "mountPath" "/etc/quorate/tenants") | nindent 4 }}
{{- end }}
