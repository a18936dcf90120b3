{{- if and .Values.tls.enabled (eq .Values.tls.source "cert-manager") }}
{{- $name := include "quorate.name" . }}
{{- $issuers := dict "ca" .Values.tls.certManager.clientIssuer "peer-ca" .Values.tls.certManager.peerIssuer }}
{{- range $suffix, $given := $issuers }}
{{- if not $given }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "quorate.metadata" (list $ (print "-" $suffix "-self-signed")) }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "quorate.metadata" (list $ (print "-" $suffix)) }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  secretName: {{ $name }}-{{ $suffix }}
  commonName: {{ $name }} {{ $suffix }}
  isCA: true
  duration: {{ mul 7300 24 }}h0m0s
  # A new key would invalidate all certificates.
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef:
    name: {{ $name }}-{{ $suffix }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "quorate.metadata" (list $ (print "-" $suffix)) }}
spec:
  ca:
    secretName: {{ $name }}-{{ $suffix }}
{{- end }}
{{- end }}

{{- range $suffix, $wanted := include "quorate.certificates" . | fromYaml }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "quorate.metadata" (list $ (print "-" $suffix)) }}
spec:
  secretName: {{ $name }}-{{ $suffix }}
  {{- pick $wanted "commonName" "dnsNames" "ipAddresses" | toYaml | nindent 2 }}
  usages: {{ prepend .usages "digital signature" | toJson }}
  duration: {{ mul $.Values.tls.days 24 }}h0m0s
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {{ get $issuers .ca | default (dict "name" (print $name "-" .ca)) | toJson }}
{{- end }}
{{- end }}
