package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseStatus;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.ListKeyspacesRequest;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.TransactionsGrpc;
import java.util.List;

/// One of everything that a server stores, written through its API, and a description of all of it
/// that does not depend on the release which gives it.
final class StoredSample {
  /// Of the default keyspace, which the server does not store.
  static final String QUOTA = "--quota-backend-bytes=10000000";

  /// So that a snapshot is taken, and entries follow it.
  private static final int WRITES = 250;

  /// A keyspace with these has values and a copy of its keys in state files. Releases before them
  /// do not have it.
  private static final String LARGE = "large";

  private static final int LARGE_VALUES = 900;
  private static final int LARGE_LENGTH = 20_000;

  /// A keyspace with so many keys that their tree in state files has many pages. Releases before
  /// 0.4 do not have it.
  private static final String PAGED = "paged";

  private static final int PAGED_KEYS = 12_000;
  private static final int PUTS_PER_TXN = 100;
  private static final int COMPACTED = 100;
  private static final String SESSION = "session";
  private static final List<String> KEYSPACES = List.of("default", "orders");

  /// A snapshot has this lease, and the log after it has the others.
  private static final long LEASE_IN_SNAPSHOT = 1;

  private static final long LEASE_IN_LOG = 2;
  private static final long REVOKED_LEASE = 3;
  private static final long LEASE_OF_PAGED_KEY = 4;

  private final ManagedChannel channel;

  StoredSample(ManagedChannel channel) {
    this.channel = channel;
  }

  private static <S extends AbstractStub<S>> S in(String keyspace, S stub) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  private KVGrpc.KVBlockingStub kv(String keyspace) {
    return in(keyspace, KVGrpc.newBlockingStub(channel));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  private static RequestOp putOperation(String key, String value) {
    return RequestOp.newBuilder().setRequestPut(put(key, value)).build();
  }

  /// Keys with several versions, deleted and compacted ones; leases, one of them revoked; a
  /// keyspace, and one that was dropped; a session; a transaction over two keyspaces; users.
  void write() throws InterruptedException, StatusException {
    grant(LEASE_IN_SNAPSHOT, 3600, "leased/1", "leased/2", "leased/detached");
    StoredUsers users = new StoredUsers(channel);
    users.write(StoredUsers.ROOT);
    KeyspacesGrpc.KeyspacesBlockingStub keyspaces = KeyspacesGrpc.newBlockingStub(channel);
    var _ =
        keyspaces.create(
            CreateKeyspaceRequest.newBuilder().setName("orders").setQuotaBytes(1 << 20).build());
    var _ = keyspaces.create(CreateKeyspaceRequest.newBuilder().setName("dropped").build());
    var _ = kv("dropped").put(put("gone", "gone"));
    var _ = keyspaces.drop(DropKeyspaceRequest.newBuilder().setName("dropped").build());
    for (String keyspace : KEYSPACES) {
      KVGrpc.KVBlockingStub kv = kv(keyspace);
      writeKeys(kv, 0, WRITES);
      var _ =
          kv.deleteRange(
              DeleteRangeRequest.newBuilder()
                  .setKey(bytes("key10"))
                  .setRangeEnd(bytes("key15"))
                  .build());
      var _ = kv.compact(CompactionRequest.newBuilder().setRevision(COMPACTED).build());
    }
    var _ = keyspaces.create(CreateKeyspaceRequest.newBuilder().setName(LARGE).build());
    for (int i = 0; i < LARGE_VALUES; i++) {
      var _ = kv(LARGE).put(put("key" + i % 150, Integer.toString(i % 10).repeat(LARGE_LENGTH)));
    }
    var _ = keyspaces.create(CreateKeyspaceRequest.newBuilder().setName(PAGED).build());
    writePagedKeys();
    users.write("ann");
    var _ = kv("default").put(put("leased/detached", "stays"));
    grant(LEASE_IN_LOG, 7200, "leased/3");
    grant(REVOKED_LEASE, 7200, "leased/revoked");
    var _ =
        LeaseGrpc.newBlockingStub(channel)
            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(REVOKED_LEASE).build());
    writeSession();
    Part.Builder part = Part.newBuilder().addWrites(putOperation("transaction", "committed"));
    CommitRequest.Builder transaction = CommitRequest.newBuilder().setWhenApplied(true);
    KEYSPACES.forEach(keyspace -> transaction.addParts(part.setKeyspace(keyspace)));
    var _ = TransactionsGrpc.newBlockingStub(channel).commit(transaction.build());
  }

  /// Several snapshots follow the first one with state files, so these also have replaced pages.
  private void writePagedKeys() {
    KVGrpc.KVBlockingStub kv = kv(PAGED);
    var _ =
        in(PAGED, LeaseGrpc.newBlockingStub(channel))
            .leaseGrant(
                LeaseGrantRequest.newBuilder().setID(LEASE_OF_PAGED_KEY).setTTL(3600).build());
    var _ = kv.put(put("leased", "paged").toBuilder().setLease(LEASE_OF_PAGED_KEY).build());
    for (int first = 0; first < PAGED_KEYS; first += PUTS_PER_TXN) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + PUTS_PER_TXN; i++) {
        txn.addSuccess(putOperation("paged/%05d".formatted(i), "v".repeat(200)));
      }
      var _ = kv.txn(txn.build());
    }
    writeKeys(kv, 0, WRITES);
    var _ =
        kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(bytes("paged/03000"))
                .setRangeEnd(bytes("paged/04000"))
                .build());
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(2 * COMPACTED).build());
    writeKeys(kv, 0, WRITES);
  }

  /// Grants a lease, attaches keys and renews it.
  private void grant(long lease, long seconds, String... keys)
      throws InterruptedException, StatusException {
    var _ =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds).build());
    for (String key : keys) {
      var _ = kv("default").put(put(key, "of lease " + lease).toBuilder().setLease(lease).build());
    }
    var renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    var _ = renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    assertThat(renewals.read().getTTL()).isEqualTo(seconds);
    renewals.halfClose();
  }

  private static void writeKeys(KVGrpc.KVBlockingStub kv, int from, int to) {
    for (int i = from; i < to; i++) {
      var _ = kv.put(put("key%02d".formatted(i % 20), "value" + i));
    }
  }

  private void writeSession() {
    SessionGrpc.SessionBlockingStub sessions = SessionGrpc.newBlockingStub(channel);
    long session = sessions.open(OpenRequest.getDefaultInstance()).getSession();
    for (int number = 1; number <= 3; number++) {
      var _ = sessions.execute(execute(session, number, "once"));
    }
    var _ = kv("default").put(put(SESSION, Long.toString(session)));
  }

  private static ExecuteRequest execute(long session, int number, String value) {
    return ExecuteRequest.newBuilder()
        .setSession(session)
        .setNumber(number)
        .setLowest(number)
        .setCommand(putOperation("in-session", value))
        .build();
  }

  /// Every revision of every key, the leases, the keyspaces, the members, the users, and what the
  /// session remembers.
  String describe() {
    StringBuilder text = new StringBuilder();
    var keyspaces =
        KeyspacesGrpc.newBlockingStub(channel)
            .list(ListKeyspacesRequest.getDefaultInstance())
            .getKeyspacesList();
    keyspaces.forEach(each ->
        text.append(
            "keyspace %s, group %d, quota %d, %s%n"
                .formatted(
                    each.getName(), each.getGroup(), each.getQuotaBytes(), each.getEngine())));
    ClusterGrpc.newBlockingStub(channel)
        .memberList(MemberListRequest.getDefaultInstance())
        .getMembersList()
        .forEach(each ->
            text.append("member %x, learner %s%n".formatted(each.getID(), each.getIsLearner())));
    KEYSPACES.forEach(keyspace -> describe(keyspace, text));
    if (keyspaces.stream().anyMatch(each -> each.getName().equals(LARGE))) {
      append(text.append("large:"), range(LARGE, 0, 0));
    }
    if (keyspaces.stream().anyMatch(each -> each.getName().equals(PAGED))) {
      describePagedKeys(text);
    }
    describeLeases("default", text);
    text.append(new StoredUsers(channel).describe());
    // The hash covers all versions of all keys, deletions included.
    text.append("hash: ")
        .append(
            MaintenanceGrpc.newBlockingStub(channel)
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash())
        .append('\n');
    // A number that the session has had is answered as before, and its new command does nothing.
    long session =
        Long.parseLong(
            kv("default")
                .range(RangeRequest.newBuilder().setKey(bytes(SESSION)).build())
                .getKvs(0)
                .getValue()
                .toStringUtf8());
    var repeated =
        SessionGrpc.newBlockingStub(channel).execute(execute(session, 3, "twice")).getResult();
    text.append("session: ").append(repeated.toString().replaceAll("\\s+", " ")).append('\n');
    text.append("unfinished transactions: ")
        .append(
            TransactionsGrpc.newBlockingStub(channel)
                .list(ListRequest.getDefaultInstance())
                .getTransactionsCount())
        .append('\n');
    return text.toString();
  }

  /// The keys as they are, and what each revision wrote, back to the compaction.
  private void describe(String keyspace, StringBuilder text) {
    RangeResponse now = range(keyspace, 0, 0);
    append(text.append("%s:".formatted(keyspace)), now);
    try {
      for (long revision = now.getHeader().getRevision(); revision > 0; revision--) {
        append(
            text.append("%s at %d:".formatted(keyspace, revision)),
            range(keyspace, revision, revision));
      }
    } catch (StatusRuntimeException e) {
      text.append(' ').append(e.getStatus().getDescription()).append('\n');
    }
  }

  /// The number and a hash of the keys, now and before the deletion, and the lease.
  private void describePagedKeys(StringBuilder text) {
    for (long revision : List.of(0, 2 * COMPACTED)) {
      RangeResponse found = range(PAGED, revision, 0);
      StringBuilder keys = new StringBuilder();
      append(keys, found);
      text.append(
          "paged at %d: %d keys, %x%n"
              .formatted(revision, found.getKvsCount(), keys.toString().hashCode()));
    }
    describeLeases(PAGED, text);
  }

  /// Nothing if there are no leases, which releases before them do not know.
  private void describeLeases(String keyspace, StringBuilder text) {
    LeaseGrpc.LeaseBlockingStub leases = in(keyspace, LeaseGrpc.newBlockingStub(channel));
    leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .map(LeaseStatus::getID)
        .sorted()
        .map(id ->
            leases.leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()))
        .forEach(lease ->
            text.append(
                "lease %d of %d s, expired %s, keys %s%n"
                    .formatted(
                        lease.getID(),
                        lease.getGrantedTTL(),
                        lease.getTTL() <= 0,
                        lease.getKeysList().stream().map(ByteString::toStringUtf8).toList())));
  }

  private static void append(StringBuilder text, RangeResponse found) {
    for (KeyValue kv : found.getKvsList()) {
      text.append(
          " %s=%s/%d/%d/%d/%d"
              .formatted(
                  kv.getKey().toStringUtf8(),
                  shortened(kv.getValue().toStringUtf8()),
                  kv.getCreateRevision(),
                  kv.getModRevision(),
                  kv.getVersion(),
                  kv.getLease()));
    }
    text.append('\n');
  }

  private static String shortened(String value) {
    return value.length() < LARGE_LENGTH
        ? value
        : "%.5s... (%d, %x)".formatted(value, value.length(), value.hashCode());
  }

  /// @param changedSince leaves out keys that were not written since this revision
  private RangeResponse range(String keyspace, long revision, long changedSince) {
    ByteString all = ByteString.copyFrom(new byte[1]);
    return kv(keyspace)
        .range(
            RangeRequest.newBuilder()
                .setKey(all)
                .setRangeEnd(all)
                .setRevision(revision)
                .setMinModRevision(changedSince)
                .build());
  }
}
