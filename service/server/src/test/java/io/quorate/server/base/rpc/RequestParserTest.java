package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.sun.management.ThreadMXBean;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.grpc.RefusedRequestException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestParserTest {
  private static final RequestParser.Limits LIMITS =
      new RequestParser.Limits(64 * 50_000, 10 << 20);
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private final List<Long> charges = new ArrayList<>();

  private <Q> Q parse(MethodDescriptor<Q, ?> method, Message request) {
    return parse(method, request.toByteArray());
  }

  private <Q> Q parse(MethodDescriptor<Q, ?> method, byte[] request) {
    return new RequestParser<>(method, LIMITS, () -> Status.UNAVAILABLE)
        .parse(request, request.length, 0, charges::add);
  }

  /// The parser also allocates builders, which are garbage at once.
  private void assertChargeCoversAllocation(MethodDescriptor<?, ?> method, Message request) {
    byte[] encoded = request.toByteArray();
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var _ = parse(method, encoded); // loads classes
    charges.clear();
    long before = threads.getCurrentThreadAllocatedBytes();
    var _ = parse(method, encoded);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocated).isLessThan(4 * charges.getFirst());
  }

  private static UnknownFieldSet unknown(int count) {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    for (int number = 100; number < 100 + count; number++) {
      fields.addField(
          number,
          UnknownFieldSet.Field.newBuilder()
              .addVarint(1)
              .addLengthDelimited(KEY)
              .addGroup(UnknownFieldSet.getDefaultInstance())
              .build());
    }
    return fields.build();
  }

  private static TxnRequest txn(int operations, RequestOp.Builder each) {
    return TxnRequest.newBuilder()
        .addAllSuccess(Collections.nCopies(operations, each.build()))
        .build();
  }

  private static TxnRequest nested(int levels) {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int i = 0; i < levels; i++) {
      txn = txn(1, RequestOp.newBuilder().setRequestTxn(txn));
    }
    return txn;
  }

  @Test
  void unknown_fields_are_skipped_at_every_level() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(KEY);
    TxnRequest known = txn(1, RequestOp.newBuilder().setRequestPut(put));
    TxnRequest newer =
        txn(1, RequestOp.newBuilder().setRequestPut(put.setUnknownFields(unknown(3)))).toBuilder()
            .setUnknownFields(unknown(60_000))
            .build();
    assertThat(parse(KVGrpc.getTxnMethod(), newer)).isEqualTo(known);
  }

  @Test
  void the_charge_covers_unknown_fields() {
    assertChargeCoversAllocation(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setUnknownFields(unknown(20_000)).build());
  }

  @Test
  void the_charge_covers_small_elements_and_wide_characters() {
    assertChargeCoversAllocation(
        KVGrpc.getTxnMethod(),
        txn(20_000, RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance())));
    assertChargeCoversAllocation(
        KVGrpc.getTxnMethod(),
        TxnRequest.newBuilder()
            .addAllCompare(Collections.nCopies(40_000, Compare.getDefaultInstance()))
            .build());
    assertChargeCoversAllocation(
        AuthGrpc.getAuthenticateMethod(),
        AuthenticateRequest.newBuilder().setName("a".repeat(1_000_000) + "\u0100").build());
  }

  @Test
  void a_put_is_charged_with_its_length() {
    PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();
    assertThat(parse(KVGrpc.getPutMethod(), put)).isEqualTo(put);
    assertThat(charges).containsOnly((long) put.getSerializedSize());
  }

  @Test
  void the_numbers_of_a_packed_list_count_as_elements() {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().addAllFiltersValue(Collections.nCopies(50_000, 1));
    assertThatThrownBy(() ->
            parse(
                WatchGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setCreateRequest(create).build()))
        .isInstanceOf(RefusedRequestException.class)
        .hasMessageContaining("so many parts");
    assertThat(charges).isEmpty();
  }

  @Test
  void the_name_of_a_lock_or_election_is_charged_for_each_key_that_contains_it() {
    ByteString name = ByteString.copyFrom(new byte[1 << 20]);
    Map.<MethodDescriptor<?, ?>, Message.Builder>of(
            LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(name),
            ElectionGrpc.getCampaignMethod(), CampaignRequest.newBuilder().setName(name),
            ElectionGrpc.getObserveMethod(), LeaderRequest.newBuilder().setName(name))
        .forEach((method, request) -> {
          var _ = parse(method, request.build());
          assertThat(charges.getLast())
              .as(method.getFullMethodName())
              .isBetween(5L << 20, 6L << 20);
        });
  }

  @Test
  void nesting_is_limited() {
    assertThat(parse(KVGrpc.getTxnMethod(), nested(300)).getSuccessCount()).isOne();
    assertThatThrownBy(() -> parse(KVGrpc.getTxnMethod(), nested(301)))
        .hasMessageContaining("Invalid protobuf");
    byte[] groups = new byte[100_000];
    Arrays.fill(groups, (byte) 0x7b);
    assertThatThrownBy(() -> parse(KVGrpc.getRangeMethod(), groups))
        .hasMessageContaining("Invalid protobuf");
  }

  @Test
  void a_request_that_can_never_fit_says_so() {
    PutRequest put =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[11 << 20])).build();
    assertThatThrownBy(() -> parse(KVGrpc.getPutMethod(), put))
        .hasMessageContaining("QUORATE_MEMORY");
  }
}
