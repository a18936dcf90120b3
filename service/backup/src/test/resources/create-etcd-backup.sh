#!/bin/sh
# Creates the backup that EtcdBackupTest reads, with the etcd and etcdctl in PATH:
#   create-etcd-backup.sh etcd-3.4.db.gz
# Prints what the test expects of it: HashKV.
set -eu
file=$(realpath "$1")
folder=$(mktemp -d)
cd "$folder"
# Sockets in this folder, so that no other server is asked by mistake.
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=unix://localhost:1
etcd --data-dir=data --max-txn-ops=20000 --listen-client-urls=$ETCDCTL_ENDPOINTS \
  --advertise-client-urls=$ETCDCTL_ENDPOINTS --listen-peer-urls=unix://localhost:2 \
  --initial-advertise-peer-urls=unix://localhost:2 \
  --initial-cluster=default=unix://localhost:2 >log 2>&1 &
server=$!
trap 'kill $server; wait $server || true; rm -r "$folder"' EXIT
until etcdctl endpoint health >health 2>&1; do sleep 0.1; done

# Many keys in revision 2, so that the tree has branches of branches.
{ echo; seq -f 'put many/%05.0f value' 1 9999; echo; echo; } | etcdctl txn >answer
etcdctl put changed 1 >answer
etcdctl put changed 2 >answer
etcdctl put deleted 1 >answer
etcdctl del deleted >answer
etcdctl compact --physical 5 >answer
# Values that take several pages.
for size in 4000 5000 100000; do
  head -c $size /dev/zero | tr '\0' x | etcdctl put large/$size >answer
done
lease=$(etcdctl lease grant 3600 | cut -d' ' -f2)
etcdctl put leased yes --lease="$lease" >answer
etcdctl del changed >answer

etcdctl role add reader >answer
etcdctl role grant-permission reader --prefix=true read many/ >answer
etcdctl user add root:secret >answer
etcdctl user add ada:secret >answer
etcdctl user grant-role root root >answer
etcdctl user grant-role ada reader >answer
etcdctl endpoint hashkv
etcdctl auth enable >answer
etcdctl --user=root:secret snapshot save backup >answer 2>&1
gzip -9 -n <backup >"$file"
