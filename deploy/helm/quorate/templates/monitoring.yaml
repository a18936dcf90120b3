{{- if .Values.monitoring.enabled }}
{{- $header := mergeOverwrite (include "quorate.metadata" (list . "") | fromYaml) (dict "metadata" (pick .Values.monitoring "labels")) -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ toYaml $header }}
spec:
  selector:
    matchLabels:
      {{- include "quorate.serverLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      # The address of a pod changes with each restart.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ toYaml $header }}
spec:
  {{- .Files.Get "alerts.yml" | nindent 2 }}
{{- end }}
{{- if .Values.archive.to }}
---
# The cluster knows of an archive only from its first point on.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ mergeOverwrite (deepCopy $header) (dict "metadata" (dict "name" (print (include "quorate.name" .) "-archiver"))) | toYaml }}
spec:
  groups:
    - name: quorate-archiver
      rules:
        - alert: QuorateArchiveNotStarted
          expr: absent(quorate_archive_age_seconds{job="{{ .Release.Namespace }}/{{ include "quorate.name" . }}"})
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The archiver has stored no restore point.
            description: See the log of the deployment {{ include "quorate.name" . }}-archiver.
            runbook_url: docs/archive.md#monitoring
{{- end }}
{{- end }}
