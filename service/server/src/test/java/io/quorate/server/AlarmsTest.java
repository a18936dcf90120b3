package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.AlarmMember;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AlarmRequest.AlarmAction;
import io.quorate.api.etcd.AlarmType;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.TransactionsGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The alarms of etcd, and what they refuse.
class AlarmsTest {
  private static final long QUOTA = 10_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[8000]);
  private static final String FULL =
      "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";
  private static final String CORRUPT = "DATA_LOSS: etcdserver: corrupt cluster";

  @TempDir private Path folder;

  private TestServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    start("--quota-backend-bytes=" + QUOTA);
  }

  private void start(String... flags) {
    server = TestServer.alone(folder, TestServer.TIGHT, flags);
    channel = server.newChannel();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel);
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel);
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(text(key)).build();
  }

  private static DeleteRangeRequest delete(String key) {
    return DeleteRangeRequest.newBuilder().setKey(text(key)).build();
  }

  private static TxnRequest txn(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addFailure(operation).build();
  }

  private List<AlarmMember> alarms() {
    return maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
  }

  private List<AlarmMember> change(AlarmAction action, AlarmType type) {
    return maintenance()
        .alarm(AlarmRequest.newBuilder().setAction(action).setAlarm(type).build())
        .getAlarmsList();
  }

  /// As `etcdctl alarm disarm`.
  private void disarm() {
    for (AlarmMember alarm : alarms()) {
      var _ =
          maintenance()
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmAction.DEACTIVATE)
                      .setMemberID(alarm.getMemberID())
                      .setAlarm(alarm.getAlarm())
                      .build());
    }
  }

  /// Uses up the quota, and then frees it again.
  private void fillAndFree() {
    kv().put(put("a").toBuilder().setValue(VALUE).build());
    assertThat(catchThrowable(() -> kv().put(put("b").toBuilder().setValue(VALUE).build())))
        .hasMessage(FULL);
    server.await("the alarm in the log", this::refusesToAdd);
    assertThat(server.metric(metric("NOSPACE"))).isEqualTo(1);
    long revision = kv().deleteRange(delete("a")).getHeader().getRevision();
    kv().compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /// Whether an alarm refuses a transaction that could put a key. It puts none.
  private boolean refusesToAdd() {
    return catchThrowable(() -> kv().txn(txn(RequestOp.newBuilder().setRequestPut(put("a")))))
        != null;
  }

  private String metric(String type) {
    return "etcd_debugging_server_alarms{server_id=\"%x\",alarm_type=\"%s\"}"
        .formatted(
            maintenance().status(StatusRequest.getDefaultInstance()).getHeader().getMemberId(),
            type);
  }

  @Test
  void the_first_refusal_for_lack_of_space_stops_puts_until_the_alarm_is_removed() {
    fillAndFree();

    assertThat(alarms()).extracting(AlarmMember::getAlarm).containsExactly(AlarmType.NOSPACE);
    assertThat(server.get("/health").body()).contains("ALARM NOSPACE");
    assertThat(server.get("/health?exclude=NOSPACE").statusCode()).isEqualTo(200);
    assertThat(maintenance().status(StatusRequest.getDefaultInstance()).getErrorsList())
        .anyMatch(error -> error.endsWith("alarm:NOSPACE "))
        .anyMatch(error -> error.contains("etcdctl alarm disarm"));
    assertThat(catchThrowable(() -> kv().put(put("a")))).hasMessage(FULL);
    assertThat(catchThrowable(() -> kv().txn(txn(RequestOp.newBuilder().setRequestPut(put("a"))))))
        .hasMessage(FULL);
    assertThat(
            catchThrowable(() ->
                LeaseGrpc.newBlockingStub(channel)
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())))
        .hasMessage(FULL);
    kv().txn(txn(RequestOp.newBuilder().setRequestDeleteRange(delete("a"))));
    kv().deleteRange(delete("a"));
    kv().range(RangeRequest.newBuilder().setKey(text("a")).build());

    disarm();
    assertThat(alarms()).isEmpty();
    assertThat(server.get("/health").statusCode()).isEqualTo(200);
    kv().put(put("a"));
  }

  @Test
  void a_read_in_a_session_needs_no_room() {
    fillAndFree();
    SessionGrpc.SessionBlockingStub sessions = SessionGrpc.newBlockingStub(channel);
    ExecuteRequest read =
        ExecuteRequest.newBuilder()
            .setSession(sessions.open(OpenRequest.getDefaultInstance()).getSession())
            .setNumber(1)
            .setLowest(1)
            .setCommand(
                RequestOp.newBuilder()
                    .setRequestTxn(
                        txn(
                            RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(text("a"))))))
            .build();

    assertThat(catchThrowable(() -> sessions.execute(read))).isNull();
  }

  @Test
  void an_alarm_outlives_the_server() {
    fillAndFree();
    stop();
    start();
    assertThat(catchThrowable(() -> kv().put(put("a")))).hasMessage(FULL);
  }

  @Test
  void an_alarm_ends_with_its_cause_if_the_server_is_told_so() {
    stop();
    folder = folder.resolve("another server");
    start("--quota-backend-bytes=" + QUOTA, "--quorate-disarm-alarms");
    fillAndFree();
    server.await("the end of the alarm", () -> alarms().isEmpty());
    kv().put(put("a"));
  }

  @Test
  void while_data_are_corrupt_nothing_changes() {
    kv().put(put("a"));
    long lease =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
            .getID();
    assertThat(change(AlarmAction.ACTIVATE, AlarmType.CORRUPT)).hasSize(1);

    List<Runnable> changes =
        List.of(
            () -> kv().put(put("b")),
            () -> kv().deleteRange(delete("a")),
            () -> kv().txn(txn(RequestOp.newBuilder().setRequestDeleteRange(delete("a")))),
            () ->
                kv().compact(
                        CompactionRequest.newBuilder()
                            .setRevision(server.revisionAfter(1))
                            .build()),
            () ->
                LeaseGrpc.newBlockingStub(channel)
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()),
            () ->
                LockGrpc.newBlockingStub(channel)
                    .lock(LockRequest.newBuilder().setName(text("l")).build()),
            () ->
                TransactionsGrpc.newBlockingStub(channel)
                    .commit(
                        CommitRequest.newBuilder()
                            .addParts(
                                Part.newBuilder()
                                    .setKeyspace("default")
                                    .addWrites(RequestOp.newBuilder().setRequestPut(put("b"))))
                            .build()));
    assertThat(changes)
        .allSatisfy(change -> assertThat(catchThrowable(change::run)).hasMessage(CORRUPT));
    assertThat(kv().range(RangeRequest.newBuilder().setKey(text("a")).build()).getCount())
        .isEqualTo(1);
    assertThat(server.get("/health").body()).contains("ALARM CORRUPT");
    assertThat(server.get("/readyz").statusCode()).isEqualTo(503);

    disarm();
    kv().deleteRange(delete("a"));
  }

  /// The others agree, so they go on without the member.
  @Test
  void a_member_with_wrong_data_does_not_stop_the_others() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      long other =
          ClusterGrpc.newBlockingStub(channel)
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs("http://127.0.0.1:" + silent.getLocalPort())
                      .setIsLearner(true)
                      .build())
              .getMember()
              .getID();
      AlarmRequest ofOther =
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.ACTIVATE)
              .setAlarm(AlarmType.CORRUPT)
              .setMemberID(other)
              .build();
      assertThat(maintenance().alarm(ofOther).getAlarmsList()).hasSize(1);
      kv().put(put("a"));
    }
  }

  @Test
  void other_keyspaces_are_not_concerned() {
    var _ =
        KeyspacesGrpc.newBlockingStub(channel)
            .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
    var _ = change(AlarmAction.ACTIVATE, AlarmType.CORRUPT);
    Metadata orders = new Metadata();
    orders.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), "orders");
    kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(orders)).put(put("a"));
  }

  @Test
  void requests_about_alarms_are_answered_as_in_etcd() {
    assertThat(change(AlarmAction.ACTIVATE, AlarmType.NONE)).isEmpty();
    assertThat(change(AlarmAction.DEACTIVATE, AlarmType.NOSPACE)).isEmpty();
    assertThat(change(AlarmAction.ACTIVATE, AlarmType.NOSPACE)).hasSize(1);
    assertThat(change(AlarmAction.ACTIVATE, AlarmType.NOSPACE)).hasSize(1);
    assertThat(alarms()).hasSize(1);
    assertThat(change(AlarmAction.DEACTIVATE, AlarmType.NOSPACE)).hasSize(1);
    AlarmRequest ofNobody =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .setMemberID(99)
            .build();
    assertThat(catchThrowable(() -> maintenance().alarm(ofNobody)))
        .hasMessage("NOT_FOUND: etcdserver: member not found");
  }
}
