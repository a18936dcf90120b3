{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "quorate.metadata" (list . "") }}
spec:
  podSelector:
    matchLabels:
      {{- include "quorate.serverLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "quorate.serverLabels" . | nindent 14 }}
    - ports:
        - port: 2379
        {{- if .Values.zookeeper.enabled }}
        - port: {{ include "quorate.zookeeperPort" . }}
        {{- end }}
      from:
        - podSelector:
            matchLabels:
              {{- include "quorate.jobLabels" . | nindent 14 }}
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with .Values.networkPolicy.metrics }}
    - ports:
        - port: 2381
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
