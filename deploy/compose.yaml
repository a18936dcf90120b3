# Three servers on one machine, for development:
#   docker compose -f deploy/compose.yaml up --wait
#   etcdctl --endpoints localhost:2379,localhost:22379,localhost:32379 put tea green
name: quorate

x-server: &server
  image: quorate
  build: ..
  restart: unless-stopped
  mem_limit: &memory 1g
  # Time to transfer the leadership and to finish writing.
  stop_grace_period: 60s

x-cluster: &cluster
  ETCD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
  # These servers have no certificates, so one that has lost its volume waits for 'quorate rejoin'.
  ETCD_INITIAL_CLUSTER_STATE: auto
  QUORATE_MEMORY: *memory

services:
  n1:
    <<: *server
    environment:
      <<: *cluster
      ETCD_NAME: n1
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://n1:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://n1:2379
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["n1:/var/lib/quorate"]
  n2:
    <<: *server
    environment:
      <<: *cluster
      ETCD_NAME: n2
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://n2:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://n2:2379
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["n2:/var/lib/quorate"]
  n3:
    <<: *server
    environment:
      <<: *cluster
      ETCD_NAME: n3
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://n3:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://n3:2379
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["n3:/var/lib/quorate"]

volumes:
  n1:
  n2:
  n3:
