{{/* The variables of a server that the chart sets. None depends on replicas or tenants, whose changes restart no pod. */}}
{{- define "quorate.environment" -}}
{{- $name := include "quorate.name" . -}}
{{- $scheme := include "quorate.scheme" . -}}
- name: ETCD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: NAMESPACE
  valueFrom:
    fieldRef:
      fieldPath: metadata.namespace
# The heap and the caches follow the container's limit. Without a limit, this is all memory of the node.
- name: QUORATE_MEMORY
  valueFrom:
    resourceFieldRef:
      resource: limits.memory
- name: ETCD_INITIAL_CLUSTER_STATE
  value: auto
- name: ETCD_INITIAL_ADVERTISE_PEER_URLS
  value: {{ $scheme }}://$(ETCD_NAME).{{ $name }}-members:2380
- name: ETCD_ADVERTISE_CLIENT_URLS
  value: {{ $scheme }}://$(ETCD_NAME).{{ $name }}-members.$(NAMESPACE).svc:2379
- name: ETCD_LISTEN_CLIENT_URLS
  value: {{ $scheme }}://0.0.0.0:2379
- name: ETCD_LISTEN_PEER_URLS
  value: {{ $scheme }}://0.0.0.0:2380
{{- if .Values.auth.enabled }}
- name: ETCD_INITIAL_AUTH
  value: "true"
{{- end }}
{{- with .Values.restore.file }}
- name: ETCD_INITIAL_BACKUP
  value: {{ print "/restore/" . | quote }}
{{- end }}
{{- if .Values.restore.archive }}
- name: ETCD_INITIAL_BACKUP
  value: /tmp/archive.db
{{- end }}
{{- if .Values.tls.enabled }}
{{- range $prefix, $folder := dict "ETCD" "server" "ETCD_PEER" "peer" }}
- name: {{ $prefix }}_CERT_FILE
  value: /etc/quorate/tls/{{ $folder }}/tls.crt
- name: {{ $prefix }}_KEY_FILE
  value: /etc/quorate/tls/{{ $folder }}/tls.key
- name: {{ $prefix }}_TRUSTED_CA_FILE
  value: /etc/quorate/tls/{{ $folder }}/ca.crt
- name: {{ $prefix }}_CLIENT_CERT_AUTH
  value: "true"
{{- end }}
# Reverse DNS of pods is late and ambiguous, so a peer's address is not checked. Its certificate must be valid for the
# members instead, which keeps clients out even if they have the same CA.
- name: ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION
  value: "true"
- name: ETCD_PEER_CERT_ALLOWED_HOSTNAME
  value: $(ETCD_NAME).{{ $name }}-members
# For commands in the pod. The service would have no endpoints without a majority.
- name: ETCDCTL_ENDPOINTS
  value: https://$(ETCD_NAME).{{ $name }}-members:2379
{{ include "quorate.rootLogin" . }}
{{- end }}
{{- if .Values.zookeeper.enabled }}
- name: ETCD_ZOOKEEPER_{{ if .Values.tls.enabled }}TLS_{{ end }}LISTEN
  value: 0.0.0.0:{{ include "quorate.zookeeperPort" . }}
{{- if .Values.zookeeper.usersSecret }}
- name: ETCD_ZOOKEEPER_SASL_USERS_FILE
  value: /etc/quorate/zookeeper/users
- name: ETCD_ZOOKEEPER_REQUIRE_AUTH
  value: sasl
{{- end }}
{{- end }}
{{- end }}
