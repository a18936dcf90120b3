# Generated from deploy/helm/quorate. Put your changes into kustomization.yaml, as patches.
# Nodes are drained one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
---
# Only a starting server reads this list, so a change restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate-members
  labels:
    app.kubernetes.io/name: quorate
data:
  ETCD_INITIAL_CLUSTER: "quorate-0=http://quorate-0.quorate-members:2380,quorate-1=http://quorate-1.quorate-members:2380,quorate-2=http://quorate-2.quorate-members:2380"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  replicas: 3
  serviceName: quorate-members
  # A server waits for the others, so all must start at the same time.
  podManagementPolicy: Parallel
  # A restarted server is slow until the JIT has warmed up, and gets no leadership for this time.
  minReadySeconds: 20
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
      annotations:
        kubectl.kubernetes.io/default-container: quorate
    spec:
      # Kubernetes would add variables with the names of services, such as QUORATE_PORT.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # Time to transfer the leadership and to finish writing.
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
      # A second spread constraint would not apply to nodes without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: quorate
      containers:
        - name: quorate
          envFrom:
            - configMapRef:
                name: quorate-members
          env:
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
              value: http://$(ETCD_NAME).quorate-members:2380
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: http://$(ETCD_NAME).quorate-members.$(NAMESPACE).svc:2379
            - name: ETCD_LISTEN_CLIENT_URLS
              value: http://0.0.0.0:2379
            - name: ETCD_LISTEN_PEER_URLS
              value: http://0.0.0.0:2380
            - name: ETCD_AUTO_COMPACTION_RETENTION
              value: "1h"
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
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
          image: quorate
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: data
              mountPath: /var/lib/quorate
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
