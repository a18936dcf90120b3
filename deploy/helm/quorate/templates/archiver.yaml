{{- if and (include "quorate.archiveAccount" .) (not .Values.archive.serviceAccountName) }}
apiVersion: v1
kind: ServiceAccount
{{ include "quorate.metadata" (list . "-archiver") }}
  {{- with .Values.archive.serviceAccountAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.archive.to }}
---
apiVersion: apps/v1
kind: Deployment
{{ include "quorate.metadata" (list . "-archiver") }}
spec:
  replicas: {{ min 1 .Values.replicas }}
  # A mistake in its options ends the archiver before its first point.
  minReadySeconds: 20
  {{- if .Values.archive.claim }}
  # A claim may be mounted on one node only.
  strategy:
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      {{- include "quorate.jobLabels" . | nindent 6 }}
      app.kubernetes.io/component: archiver
  template:
    metadata:
      labels:
        {{- include "quorate.jobLabels" . | nindent 8 }}
        app.kubernetes.io/component: archiver
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      {{- with include "quorate.archiveAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: archiver
          args:
            - archive
            - run
            - {{ print "--to=" .Values.archive.to | quote }}
            - --interval={{ .Values.archive.interval }}
            {{- with .Values.archive.retention }}
            - --retention={{ . }}
            {{- end }}
            {{- if not .Values.archive.encrypted }}
            - --no-encryption
            {{- end }}
            {{- include "quorate.archiveOptions" . | nindent 12 }}
          {{- include "quorate.archiveCredentials" . | nindent 10 }}
          env:
            - name: ETCDCTL_ENDPOINTS
              value: {{ include "quorate.scheme" . }}://{{ include "quorate.name" . }}:2379
            {{- include "quorate.archiveVariables" . | nindent 12 }}
            {{- with .Values.archive.s3Endpoint }}
            # For restores in this pod.
            - name: AWS_ENDPOINT_URL_S3
              value: {{ quote . }}
            {{- end }}
            {{- if .Values.tls.enabled }}
            {{- include "quorate.rootLogin" . | nindent 12 }}
            {{- end }}
          {{- include "quorate.container" (list . .Values.archive.resources) | nindent 10 }}
            {{- include "quorate.archiveMounts" . | nindent 12 }}
            {{- if .Values.tls.enabled }}
            {{- include "quorate.tlsMount" "root" | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- include "quorate.archiveVolumes" . | nindent 8 }}
        {{- if .Values.tls.enabled }}
        {{- include "quorate.tlsVolume" (list . "root") | nindent 8 }}
        {{- end }}
{{- end }}
