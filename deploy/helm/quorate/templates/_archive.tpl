{{/* The options, variables, mounts and volumes with which a container reaches and decrypts an archive. */}}
{{- define "quorate.archiveOptions" -}}
{{- with .Values.archive.keySecret }}
- --key-file=/etc/quorate/archive/archive.key
{{- end }}
{{- with .Values.archive.s3Endpoint }}
- {{ print "--s3-endpoint=" . | quote }}
{{- end }}
{{- end }}

{{- define "quorate.archiveCredentials" -}}
{{- with .Values.archive.credentialsSecret }}
envFrom:
  - secretRef:
      name: {{ quote . }}
{{- end }}
{{- end }}

{{- define "quorate.archiveMounts" -}}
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
