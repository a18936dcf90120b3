# For clients.
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (list . "") }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "quorate.serverLabels" . | nindent 4 }}
  ports:
    - name: client
      port: 2379
      targetPort: client
    {{- if .Values.zookeeper.enabled }}
    - name: zookeeper
      port: {{ include "quorate.zookeeperPort" . }}
      targetPort: zookeeper
    {{- end }}
---
# Gives each server a name, such as quorate-0.quorate-members.
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (list . "-members") }}
spec:
  clusterIP: None
  # Servers must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "quorate.serverLabels" . | nindent 4 }}
  ports:
    - name: client
      port: 2379
      targetPort: client
    - name: peer
      port: 2380
      targetPort: peer
