{{- define "quorate.name" -}}
{{ .Values.fullnameOverride | default (contains "quorate" .Release.Name | ternary .Release.Name (print .Release.Name "-quorate")) }}
{{- end }}

{{- define "quorate.scheme" -}}
{{ .Values.tls.enabled | ternary "https" "http" }}
{{- end }}

{{- define "quorate.zookeeperPort" -}}
{{ .Values.tls.enabled | ternary 2182 2181 }}
{{- end }}

{{- define "quorate.serverLabels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ include "quorate.name" . }}
{{- end }}

{{/* Services and the disruption budget must not select the pods of jobs. */}}
{{- define "quorate.jobLabels" -}}
app.kubernetes.io/name: quorate-job
app.kubernetes.io/instance: {{ include "quorate.name" . }}
{{- end }}

{{/* Takes the context and the suffix of the name. Ends with the labels, so that more can follow. */}}
{{- define "quorate.metadata" -}}
{{- $ := first . -}}
metadata:
  name: {{ include "quorate.name" $ }}{{ last . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "quorate.serverLabels" $ | nindent 4 }}
{{- end }}

{{/* The peer URLs of the installed release. Empty at an installation, and for "helm template". */}}
{{- define "quorate.formerCluster" -}}
{{ lookup "v1" "ConfigMap" .Release.Namespace (print (include "quorate.name" .) "-members") | dig "data" "ETCD_INITIAL_CLUSTER" "" }}
{{- end }}

{{- define "quorate.formerMembers" -}}
{{ include "quorate.formerCluster" . | splitList "," | compact | len }}
{{- end }}
