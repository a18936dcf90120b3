package io.quorate.server.etcd;

import io.quorate.api.etcd.DefragmentRequest;
import io.quorate.api.etcd.DefragmentResponse;
import io.quorate.api.etcd.DowngradeInfo;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashKVResponse;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MoveLeaderRequest;
import io.quorate.api.etcd.MoveLeaderResponse;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.StatusResponse;
import io.quorate.kv.KvError;
import io.quorate.kv.KvHash;
import io.quorate.kv.KvStore;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.cluster.Membership;
import io.quorate.server.flags.EtcdVersion;
import io.quorate.server.guard.Alarms;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongReadReply;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.UnaryMethod;
import io.quorate.server.rpc.WorkerThreads;
import java.util.List;

/// etcd's `Maintenance` service: status, alarms, hashes for comparing replicas, transfer of
/// leadership, and downgrades.
final class MaintenanceService {
  private final Keyspace keyspace;
  private final Membership membership;
  private final Alarms alarms;
  private final WorkerThreads workers;

  MaintenanceService(
      Keyspace keyspace, Membership membership, Alarms alarms, WorkerThreads workers) {
    this.keyspace = keyspace;
    this.membership = membership;
    this.alarms = alarms;
    this.workers = workers;
  }

  List<UnaryMethod<?, ?>> methods() {
    return List.of(
        new UnaryMethod<>(
            MaintenanceGrpc.getAlarmMethod(), new AlarmRequests(keyspace, alarms)::answer),
        new UnaryMethod<>(MaintenanceGrpc.getDefragmentMethod(), MaintenanceService::defragment),
        new UnaryMethod<>(MaintenanceGrpc.getStatusMethod(), this::status),
        new UnaryMethod<>(MaintenanceGrpc.getHashKVMethod(), this::hashKv),
        new UnaryMethod<>(MaintenanceGrpc.getMoveLeaderMethod(), this::moveLeader),
        new UnaryMethod<>(
            MaintenanceGrpc.getDowngradeMethod(),
            (request, reply) -> Downgrade.answer(keyspace, request, reply)));
  }

  private void status(StatusRequest request, Reply<StatusResponse> reply) {
    keyspace
        .requests()
        .read(
            Consistency.SERIALIZABLE,
            KvStore::revision,
            reply,
            revision -> reply.answerBy(workers.monitoring(), () -> reply.answer(status(revision))));
  }

  /// Nothing in the store is unused, so both sizes are the same. Scripts defragment a member whose
  /// sizes differ.
  ///
  /// A joining server may become a voter in the keyspace's group before it has received the member
  /// list. It reports itself as a learner as long as it handles requests as one.
  private StatusResponse status(long revision) {
    ReplicaStatus status = keyspace.status();
    StatusResponse.Builder builder =
        StatusResponse.newBuilder()
            .setHeader(keyspace.header(revision))
            .setVersion(EtcdVersion.SERVER)
            .setStorageVersion(EtcdVersion.STORAGE)
            .setDbSize(keyspace.size().databaseSize())
            .setDbSizeInUse(keyspace.size().databaseSize())
            .setDbSizeQuota(keyspace.size().quota().number())
            .setLeader(status.engine().leader().map(NodeId::value).orElse(0L))
            .setRaftIndex(status.engine().commitIndex())
            .setRaftTerm(status.engine().epoch())
            .setRaftAppliedIndex(status.appliedIndex())
            .setIsLearner(status.engine().isLearner() || membership.isLearner())
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    if (status.engine().leader().isEmpty()) {
      builder.addErrors("etcdserver: no leader");
    }
    for (Alarm alarm : alarms.active()) {
      builder.addErrors(
          "memberID:%s alarm:%s ".formatted(Long.toUnsignedString(alarm.member()), alarm.type()));
    }
    alarms.shortages().forEach(reason -> builder.addErrors("quorate: no space: " + reason));
    alarms.damages().forEach(what -> builder.addErrors("quorate: damaged: " + what));
    return builder.build();
  }

  /// Does nothing: the store needs no defragmentation.
  private static void defragment(DefragmentRequest request, Reply<DefragmentResponse> reply) {
    reply.answer(DefragmentResponse.getDefaultInstance());
  }

  /// As in etcd, only the leader accepts this request, and the response is empty.
  private void moveLeader(MoveLeaderRequest request, Reply<MoveLeaderResponse> reply) {
    keyspace
        .requests()
        .moveLeader(
            new NodeId(request.getTargetID()),
            reply,
            () -> reply.answer(MoveLeaderResponse.getDefaultInstance()));
  }

  /// Hashes the keys of this replica only. To compare replicas, a client requests the same revision
  /// from each of them.
  private void hashKv(HashKVRequest request, Reply<HashKVResponse> client) {
    LongReadReply<HashKVResponse> reply = new LongReadReply<>(keyspace, client);
    keyspace
        .requests()
        .read(
            Consistency.SERIALIZABLE,
            reply::begin,
            reply,
            read ->
                reply.answerBy(
                    workers.hashes(),
                    () -> {
                      switch (read.view().hash(request.getRevision())) {
                        case KvHash hash ->
                            reply.answer(
                                HashKVResponse.newBuilder()
                                    .setHeader(keyspace.header(hash.revision()))
                                    .setHash(hash.hash())
                                    .setCompactRevision(hash.compactRevision())
                                    .setHashRevision(hash.hashRevision())
                                    .build());
                        case KvError error -> reply.fail(Errors.of(error));
                      }
                    }));
  }
}
