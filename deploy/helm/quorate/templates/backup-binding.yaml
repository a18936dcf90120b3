{{- if and .Values.backup.enabled (not .Values.backup.claim) }}
{{- $claim := print (include "quorate.name" .) "-backups" }}
{{- if lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim | dig "status" "phase" "" | ne "Bound" }}
{{- $pod := include "quorate.jobPod" (dict
      "context" .
      "name" "bind"
      "script" "test -w /backups"
      "volume" (dict "persistentVolumeClaim" (dict "claimName" $claim))
      "mountPath" "/backups") -}}
# Many storage classes bind a claim only for a pod, so "helm --wait" would wait for the first backup.
# The pod of a job cannot change, so the name depends on it.
apiVersion: batch/v1
kind: Job
{{ include "quorate.metadata" (list . (sha256sum $pod | trunc 6 | print "-bind-")) }}
spec:
  template:
    {{- $pod | nindent 4 }}
{{- end }}
{{- end }}
