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
{{- end }}
