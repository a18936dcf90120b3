{{- if .Values.zones.enabled }}
{{- $name := include "quorate.name" . }}
{{- $role := printf "quorate-zones.%s.%s" .Release.Namespace $name -}}
# Before Kubernetes 1.35, only the node has the label of its zone.
apiVersion: v1
kind: ServiceAccount
{{ include "quorate.metadata" (list . "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $role }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ quote .Release.Namespace }}
  {{- with include "quorate.restoreAccount" . }}
  - kind: ServiceAccount
    name: {{ quote . }}
    namespace: {{ quote $.Release.Namespace }}
  {{- end }}
{{- end }}
