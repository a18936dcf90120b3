package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.grpc.RefusedRequestException;
import io.quorate.server.base.rpc.RequestParser;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// What the rows of the server's methods declare.
class MethodTableTest {
  private static final List<ApiMethod<?, ?>> METHODS = TestServer.methodTable();

  private static <Q, A> Effect effect(ApiMethod<Q, A> method, Object request) {
    @SuppressWarnings("unchecked") // the tests pass the method's own type
    Q typed = (Q) request;
    return method.effect().apply(typed, ReadOptions.NONE).effect();
  }

  private static Effect effect(String name, Object request) {
    return effect(
        METHODS.stream().filter(each -> each.shortName().equals(name)).findFirst().orElseThrow(),
        request);
  }

  @Test
  void a_backup_needs_no_leader_but_does_not_rely_on_old_users_if_there_is_one() {
    Effect backup = effect("Maintenance/Snapshot", SnapshotRequest.getDefaultInstance());
    assertThat(backup.worksWithoutLeader()).isTrue();
    assertThat(backup.isLocal()).isFalse();
  }

  @Test
  void only_serializable_requests_accept_old_users() {
    RangeRequest read = RangeRequest.getDefaultInstance();
    assertThat(effect("KV/Range", read).isLocal()).isFalse();
    assertThat(effect("KV/Range", read.toBuilder().setSerializable(true).build()).isLocal())
        .isTrue();
    assertThat(effect("KV/Put", PutRequest.getDefaultInstance()).worksWithoutLeader()).isFalse();
  }

  @Test
  void a_txn_is_exempt_from_rate_limits_only_if_it_deletes_and_puts_nothing() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance()));
    assertThat(effect("KV/Txn", txn.build())).isEqualTo(Effect.READ);
    txn.addSuccess(
        RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.getDefaultInstance()));
    assertThat(effect("KV/Txn", txn.build())).isEqualTo(Effect.FREE);
    txn.addFailureBuilder()
        .getRequestTxnBuilder()
        .addSuccessBuilder()
        .setRequestPut(PutRequest.getDefaultInstance());
    assertThat(effect("KV/Txn", txn.build())).isEqualTo(Effect.ADD);
  }

  @Test
  void each_change_is_recorded_unless_clients_cannot_read_it() {
    assertThat(METHODS)
        .filteredOn(method -> method.audit() instanceof Audit.Never<?, ?>)
        .filteredOn(
            method -> effect(method, RequestParser.prototype(method.descriptor())).isChange())
        .extracting(ApiMethod::shortName)
        .containsExactlyInAnyOrder(
            "Lease/LeaseKeepAlive", "Session/Open", "Session/Close", "Archives/Report");
  }

  @Test
  void a_request_without_room_to_be_parsed_gets_a_retryable_error_if_its_row_allows_that() {
    assertThat(refusedWith(Status.Code.UNAVAILABLE))
        .contains(
            "KV/Range",
            "Watch/Watch",
            "Lease/LeaseGrant",
            "Lease/LeaseTimeToLive",
            "Cluster/MemberList");
    assertThat(refusedWith(Status.Code.RESOURCE_EXHAUSTED))
        .contains("KV/Put", "KV/Txn", "Lock/Lock", "Cluster/MemberAdd");
  }

  private static List<String> refusedWith(Status.Code code) {
    return METHODS.stream()
        .filter(method -> refusal(method).getCode() == code)
        .map(ApiMethod::shortName)
        .toList();
  }

  private static Status refusal(ApiMethod<?, ?> method) {
    RequestParser<?> parser = method.newParser(RequestParser.Limits.NONE);
    return assertThrows(
            RefusedRequestException.class, () -> parser.parse(new byte[0], 0, 0, _ -> false))
        .status();
  }

  @Test
  void each_method_of_etcd_has_a_path() {
    List<ServiceDescriptor> services =
        List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor());
    Set<String> all =
        services.stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> method != KVGrpc.getRangeStreamMethod()) // nor has it one in etcd
            .map(method -> method.getFullMethodName())
            .collect(Collectors.toSet());
    assertThat(METHODS)
        .filteredOn(method -> !method.paths().isEmpty())
        .extracting(ApiMethod::fullName)
        .containsExactlyInAnyOrderElementsOf(all);
  }
}
