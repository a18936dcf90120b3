{{- $name := include "quorate.name" . }}
{{- $certificates := .Values.tls.enabled | ternary (list "server" "peer" "root") list }}
{{- $zookeeperUsers := and .Values.zookeeper.enabled .Values.zookeeper.usersSecret }}
{{- $restoreAccount := include "quorate.restoreAccount" . }}
{{- $members := list }}
{{- range .Values.replicas | default (include "quorate.formerMembers" .) | int | until }}
{{- $members = printf "%s-%d=%s://%[1]s-%[2]d.%[1]s-members:2380" $name . (include "quorate.scheme" $) | append $members }}
{{- end -}}
# Only a starting server reads this list, so a change restarts no pod.
apiVersion: v1
kind: ConfigMap
{{ include "quorate.metadata" (list . "-members") }}
data:
  ETCD_INITIAL_CLUSTER: {{ join "," $members | quote }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "quorate.metadata" (list . "") }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-members
  # A server waits for the others, so all must start at the same time.
  podManagementPolicy: Parallel
  # A restarted server is slow until the JIT has warmed up, and gets no leadership for this time.
  minReadySeconds: 20
  selector:
    matchLabels:
      {{- include "quorate.serverLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "quorate.serverLabels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: quorate
        {{- if and $restoreAccount (not (hasKey (.Values.podAnnotations | default dict) "eks.amazonaws.com/skip-containers")) }}
        # Only the container that extracts needs the role.
        eks.amazonaws.com/skip-containers: quorate,zone
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      # Time to transfer the leadership and to finish writing.
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ .Values.zones.label }}
          whenUnsatisfiable: {{ eq .Values.spread.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels:
              {{- include "quorate.serverLabels" . | nindent 14 }}
      # A second spread constraint would not apply to nodes without a zone.
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread.nodes "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            -
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
          {{- end }}
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "quorate.serverLabels" . | nindent 20 }}
      {{- if $restoreAccount }}
      serviceAccountName: {{ quote $restoreAccount }}
      {{- else if .Values.zones.enabled }}
      serviceAccountName: {{ $name }}
      {{- end }}
      {{- if or .Values.zones.enabled .Values.restore.archive }}
      initContainers:
      {{- end }}
      {{- if .Values.restore.archive }}
        - name: extract
          # A server with complete data needs no backup.
          command:
            - sh
            - -c
            - wal=/var/lib/quorate/data/wal; { [ -d $wal ] && [ ! -e $wal/unfinished ]; } || exec quorate archive extract "$@"
            - extract
            - {{ quote .Values.restore.archive }}
            - /tmp/archive.db
            - --at={{ .Values.restore.at }}
            {{- with .Values.restore.timeline }}
            - --timeline={{ . }}
            {{- end }}
            {{- if .Values.restore.allowPartial }}
            - --allow-partial
            {{- end }}
            {{- include "quorate.archiveOptions" . | nindent 12 }}
          {{- include "quorate.archiveCredentials" . | nindent 10 }}
          {{- with include "quorate.archiveVariables" . }}
          env:
            {{- nindent 12 . }}
          {{- end }}
          {{- include "quorate.container" (list . .Values.resources) | nindent 10 }}
            - name: data
              mountPath: /var/lib/quorate
            {{- include "quorate.archiveMounts" . | nindent 12 }}
      {{- end }}
      {{- if .Values.zones.enabled }}
        - name: zone
          command: [sh, -c, 'exec quorate kubernetes zone "$NODE" --label {{ .Values.zones.label }} >/tmp/zone']
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          {{- include "quorate.container" (list . .Values.resources) | nindent 10 }}
            - name: serviceaccount
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
      {{- end }}
      containers:
        - name: quorate
          {{- if .Values.zones.enabled }}
          command: [sh, -c, 'read -r zone </tmp/zone; exec quorate server ${zone:+--zone=$zone}']
          {{- end }}
          envFrom:
            - configMapRef:
                name: {{ $name }}-members
          env:
            {{- include "quorate.environment" . | nindent 12 }}
            {{- range $variable, $value := .Values.env }}
            - name: {{ $variable }}
              value: {{ include "quorate.text" $value | quote }}
            {{- end }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
            {{- if .Values.zookeeper.enabled }}
            - name: zookeeper
              containerPort: {{ include "quorate.zookeeperPort" . }}
            {{- end }}
          # A server with a damaged disk waits for the others before it listens.
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            timeoutSeconds: 5
            periodSeconds: 2
          # The service drops the pod before the server refuses connections.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "3"]
          {{- include "quorate.container" (list . .Values.resources) | nindent 10 }}
            - name: data
              mountPath: /var/lib/quorate
            {{- range $certificates }}
            {{- include "quorate.tlsMount" . | nindent 12 }}
            {{- end }}
            {{- if .Values.restore.claim }}
            - name: restore
              mountPath: /restore
              readOnly: true
            {{- end }}
            {{- if $zookeeperUsers }}
            - name: zookeeper
              mountPath: /etc/quorate/zookeeper
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range $certificates }}
        {{- include "quorate.tlsVolume" (list $ .) | nindent 8 }}
        {{- end }}
        {{- if .Values.zones.enabled }}
        - name: serviceaccount
          {{- include "quorate.token" . | nindent 10 }}
        {{- end }}
        {{- with .Values.restore.claim }}
        - name: restore
          persistentVolumeClaim:
            claimName: {{ quote . }}
            readOnly: true
        {{- end }}
        {{- if .Values.restore.archive }}
        {{- include "quorate.archiveVolumes" . | nindent 8 }}
        {{- end }}
        {{- with $zookeeperUsers }}
        - name: zookeeper
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
---
# Nodes are drained one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "quorate.metadata" (list . "") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "quorate.serverLabels" . | nindent 6 }}
