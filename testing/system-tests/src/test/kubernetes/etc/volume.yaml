---
apiVersion: v1
kind: PersistentVolume
metadata:
  name: NAME
spec:
  storageClassName: local
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  capacity:
    storage: 1Ti # not enforced
  local:
    path: /var/lib/volumes/NAME
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: kubernetes.io/hostname, operator: In, values: [NODE]}
