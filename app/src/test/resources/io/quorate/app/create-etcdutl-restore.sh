#!/bin/sh
# Creates the data directory that EtcdDirectoryStartTest imports, with quorate and etcd's own etcdutl
# in PATH. Neither Debian 12 nor conda-forge has etcdutl.
#   create-etcdutl-restore.sh restored-by-etcdutl-3.6.14.tar.gz FREE-PORT OTHER-FREE-PORT
set -eu
file=$(realpath "$1")
clients=http://127.0.0.1:$2
peers=http://127.0.0.1:$3
folder=$(mktemp -d)
cd "$folder"
quorate server --data-dir=data --listen-client-urls="$clients" --advertise-client-urls="$clients" \
  --listen-peer-urls="$peers" --initial-advertise-peer-urls="$peers" --initial-cluster="default=$peers" >log 2>&1 &
server=$!
trap 'kill $server; wait $server || true; rm -r "$folder"' EXIT
until quorate status --endpoints="$clients"; do
  kill -0 $server
  sleep 1
done

quorate put k old --endpoints="$clients"
quorate put k new --endpoints="$clients"
quorate snapshot save backup.db --endpoints="$clients"
etcdutl snapshot restore backup.db --bump-revision 1000000000 --mark-compacted --data-dir restored
tar czf "$file" --sparse --hole-detection=raw -C restored member
