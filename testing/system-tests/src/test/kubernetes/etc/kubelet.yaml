apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  x509:
    clientCAFile: tls.crt
tlsCertFile: tls.crt
tlsPrivateKeyFile: tls.key
clusterDomain: cluster.local
clusterDNS: [10.0.0.1]
resolvConf: ""
volumePluginDir: /var/lib/kubelet/volume-plugins
failSwapOn: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
# A changed secret reaches its volumes at the next sync, by default after a minute.
syncFrequency: 3s
# Rotation would break the hard links that keep the logs.
containerLogMaxSize: 10Gi
# The host's disk may be nearly full. That must not evict pods or delete images.
evictionHard:
  memory.available: 100Mi
imageGCHighThresholdPercent: 100
