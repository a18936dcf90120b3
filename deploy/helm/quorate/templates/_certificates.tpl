{{/*
All certificates except the CAs, by the suffix of their secret. A common name is a login. Those that must be none
contain a space, which the user of a tenant cannot have.
*/}}
{{- define "quorate.certificates" -}}
{{- $name := include "quorate.name" . -}}
server:
  ca: ca
  commonName: {{ $name }} server
  usages: [server auth]
  ipAddresses: {{ prepend .Values.tls.extraAddresses "127.0.0.1" | toJson }}
  dnsNames:
    {{- range list $name (printf "*.%s-members" $name) }}
    - "{{ . }}"
    - "{{ . }}.{{ $.Release.Namespace }}"
    - "{{ . }}.{{ $.Release.Namespace }}.svc"
    - "{{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    {{- end }}
    {{- prepend .Values.tls.extraNames "localhost" | toYaml | nindent 4 }}
peer:
  ca: peer-ca
  commonName: {{ $name }} peer
  usages: [server auth, client auth]
  dnsNames: ["*.{{ $name }}-members"]
root: {ca: ca, commonName: root, usages: [client auth]}
{{- if .Values.zookeeper.enabled }}
zookeeper: {ca: ca, commonName: zookeeper client, usages: [client auth]}
{{- end }}
{{- range .Values.tenants }}
{{ print "tenant-" .name | quote }}: {ca: ca, commonName: {{ .user | default .name | quote }}, usages: [client auth]}
{{- end }}
{{- end }}
