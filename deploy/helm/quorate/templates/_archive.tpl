{{/* The options, variables, mounts and volumes with which a container reaches and decrypts an archive. */}}
{{- define "quorate.archiveOptions" -}}
{{- with .Values.archive.keySecret }}
- --key-file=/etc/quorate/archive/archive.key
{{- end }}
{{- with .Values.archive.s3Endpoint }}
- {{ print "--s3-endpoint=" . | quote }}
{{- end }}
{{- end }}

{{/* The service account that has the role, if there is one. */}}
{{- define "quorate.archiveAccount" -}}
{{- if .Values.archive.serviceAccountName }}
{{- .Values.archive.serviceAccountName }}
{{- else if or .Values.archive.serviceAccountAnnotations .Values.archive.roleArn }}
{{- include "quorate.name" . }}-archiver
{{- end }}
{{- end }}

{{/* A pod has one account, so the servers run with that of the archive while they may restore from a bucket. */}}
{{- define "quorate.restoreAccount" -}}
{{- if hasPrefix "s3:" .Values.restore.archive }}
{{- include "quorate.archiveAccount" . }}
{{- end }}
{{- end }}

{{- define "quorate.archiveCredentials" -}}
{{- with .Values.archive.credentialsSecret }}
envFrom:
  - secretRef:
      name: {{ quote . }}
{{- end }}
{{- end }}

{{- define "quorate.archiveVariables" -}}
{{- with .Values.archive.region }}
- name: AWS_REGION
  value: {{ quote . }}
{{- end }}
{{- if .Values.archive.caSecret }}
- name: AWS_CA_BUNDLE
  value: /etc/quorate/archive-ca/ca.crt
{{- end }}
{{- with .Values.archive.roleArn }}
- name: AWS_ROLE_ARN
  value: {{ quote . }}
- name: AWS_WEB_IDENTITY_TOKEN_FILE
  value: /etc/quorate/archive-token/token
{{- with $.Values.archive.stsEndpoint }}
- name: AWS_ENDPOINT_URL_STS
  value: {{ quote . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.archiveMounts" -}}
{{- if .Values.archive.caSecret }}
- name: archive-ca
  mountPath: /etc/quorate/archive-ca
  readOnly: true
{{- end }}
{{- if .Values.archive.roleArn }}
- name: archive-token
  mountPath: /etc/quorate/archive-token
  readOnly: true
{{- end }}
{{- if .Values.archive.keySecret }}
- name: archive-key
  mountPath: /etc/quorate/archive
  readOnly: true
{{- end }}
{{- if .Values.archive.claim }}
- name: archive
  mountPath: /archive
{{- end }}
{{- end }}

{{- define "quorate.archiveVolumes" -}}
{{- with .Values.archive.caSecret }}
- name: archive-ca
  secret:
    secretName: {{ quote . }}
    # The secret may also have the store's private key.
    items:
      - key: ca.crt
        path: ca.crt
{{- end }}
{{- if .Values.archive.roleArn }}
- name: archive-token
  projected:
    sources:
      - serviceAccountToken:
          path: token
          audience: {{ .Values.archive.tokenAudience | default "sts.amazonaws.com" | quote }}
{{- end }}
{{- with .Values.archive.keySecret }}
- name: archive-key
  secret:
    secretName: {{ quote . }}
    defaultMode: 0440
{{- end }}
{{- with .Values.archive.claim }}
- name: archive
  persistentVolumeClaim:
    claimName: {{ quote . }}
{{- end }}
{{- end }}
