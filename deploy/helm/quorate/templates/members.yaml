{{- /*
Drains and removes members before their pods stop, and then deletes their claims. It deletes only what it has drained:
the volume of a member that a recovery has removed may hold the last copy of a keyspace.

The job needs a working cluster, so an upgrade that keeps the number of members skips it, and can repair the pods.
The exception is an upgrade that takes back an unfinished change, whose job is still there.

A rollback runs the hook that was rendered for its target, which cannot know the later number of members.
So its role names all claims up to the largest ordinal that the schema allows.
*/}}
{{- if .Values.replicas }}
{{- $name := include "quorate.name" . }}
{{- $count := int .Values.replicas }}
{{- $former := include "quorate.formerMembers" . | int | default $count }}
{{- $attempted := lookup "batch/v1" "Job" .Release.Namespace (print $name "-members") | dig "metadata" "annotations" "quorate.io/members" $count | int }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int }}
{{- $hook := dict "helm.sh/hook" "pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- if and $running (or (ne $former $count) (ne $attempted $count)) }}
{{- $_ := set $hook "helm.sh/hook" "pre-upgrade,pre-rollback" }}
{{- end }}
{{- $members := list }}
{{- range until $count }}
{{- $members = printf "%s-%d" $name . | append $members }}
{{- end }}
{{- $claims := list }}
{{- /* One more, because a rule without names would allow all. */}}
{{- range untilStep $count 51 1 }}
{{- $claims = printf "data-%s-%d" $name . | append $claims }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
{{ include "quorate.metadata" (list . "-members") }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "quorate.metadata" (list . "-members") }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: {{ toJson $claims }}
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "quorate.metadata" (list . "-members") }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-members
subjects:
  - kind: ServiceAccount
    name: {{ $name }}-members
    namespace: {{ quote .Release.Namespace }}
---
apiVersion: batch/v1
kind: Job
{{ include "quorate.metadata" (list . "-members") }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "2"
    quorate.io/members: {{ quote $count }}
spec:
  backoffLimit: 1
  template:
    {{- $apply := printf "quorate member apply %s --wait %s" (join " " $members) .Values.jobs.wait }}
    {{- $drained := printf `sed -n "s/^Removed member \(%s-[0-9]*\)[.]/data-\1/p" /tmp/report` $name }}
    {{- $delete := printf "xargs -r quorate kubernetes delete-claims --namespace %s" .Release.Namespace }}
    {{- include "quorate.jobPod" (dict
          "context" .
          "name" "members"
          "script" (print $apply " >/tmp/report && cat /tmp/report && " $drained " | " $delete)
          "volume" (include "quorate.token" . | fromYaml)
          "mountPath" "/var/run/secrets/kubernetes.io/serviceaccount") | nindent 4 }}
      serviceAccountName: {{ $name }}-members
      # The shell ignores SIGTERM, and a replaced job must not work against its successor.
      terminationGracePeriodSeconds: 1
{{- end }}
