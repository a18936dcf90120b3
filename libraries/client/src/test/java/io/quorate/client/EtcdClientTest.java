package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdClientTest {
  private static final Endpoint ENDPOINT = new Endpoint("fake", 1);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes VALUE = Bytes.utf8("v");

  private final FakeNode node;
  private final EtcdClient client;

  EtcdClientTest() throws IOException {
    node = new FakeNode();
    client = client(node.connection(), TIMEOUT);
  }

  private static EtcdClient client(ManagedChannel connection, Duration timeout) {
    return new EtcdClient(new Nodes(List.of(ENDPOINT), List.of(connection)), timeout);
  }

  @BeforeEach
  void the_node_accepts_writes() {
    node.refuseWritesWith(null);
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void a_put_is_done_with_the_revision_it_made() {
    assertThat(client.put(KEY, VALUE)).isEqualTo(new Outcome.Done<>(new Written(2)));
    assertThat(client.put(KEY, VALUE)).isEqualTo(new Outcome.Done<>(new Written(3)));
  }

  @Test
  void a_key_is_read_back_with_its_revision() {
    client.put(KEY, VALUE);

    var found = client.get(KEY, ReadLevel.LINEARIZABLE).first().orElseThrow();

    assertThat(found.value()).isEqualTo(VALUE);
    assertThat(found.modRevision()).isEqualTo(2);
  }

  @Test
  void a_client_has_one_session() {
    SessionState first = new SessionState();
    SessionState second = new SessionState();
    client.inSession(first).inSession(second).put(KEY, VALUE);
    assertThat(List.of(first.text(), second.text())).containsExactly("0.new", "2.new");
  }

  @Test
  void a_prefix_read_ends_before_the_next_prefix() {
    client.put(Bytes.utf8("a/1"), VALUE);
    client.put(Bytes.utf8("a/2"), VALUE);
    client.put(Bytes.utf8("a0"), VALUE);

    assertThat(client.getPrefix(Bytes.utf8("a/"), ReadLevel.SERIALIZABLE).keyValues())
        .extracting(kv -> kv.key().toUtf8())
        .containsExactly("a/1", "a/2");
    assertThat(node.ranges).last().matches(RangeRequest::getSerializable);
  }

  @ParameterizedTest
  @EnumSource(
      value = Status.Code.class,
      names = {"INVALID_ARGUMENT", "FAILED_PRECONDITION", "PERMISSION_DENIED", "UNAUTHENTICATED"})
  void a_write_that_the_server_refuses_has_failed(Status.Code code) {
    node.refuseWritesWith(code.toStatus().withDescription("etcdserver: no"));

    assertThat(client.put(KEY, VALUE))
        .isEqualTo(new Outcome.Failed<>(new Failure(code.name(), "etcdserver: no")));
  }

  @ParameterizedTest
  @EnumSource(
      value = Status.Code.class,
      names = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL", "UNKNOWN"})
  void a_write_that_may_be_under_way_is_unknown(Status.Code code) {
    node.refuseWritesWith(code.toStatus().withDescription("etcdserver: leader changed"));

    assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void resource_exhausted_is_a_refusal_only_from_the_server() {
    node.refuseWritesWith(
        Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));
    assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Failed.class);

    node.refuseWritesWith(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "quorate: the request reads too much; ask for less"));
    assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Failed.class);

    for (String executed :
        List.of(
            "message too large",
            "quorate: the request was executed, but the answer is too large")) {
      node.refuseWritesWith(Status.RESOURCE_EXHAUSTED.withDescription(executed));
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Unknown.class);
    }
  }

  @Test
  void a_write_without_an_answer_is_unknown() {
    node.keepSilent();
    try (var impatient = client(node.connection(), Duration.ofMillis(50))) {
      assertThat(impatient.put(KEY, VALUE)).isInstanceOf(Outcome.Unknown.class);
    }
    assertThat(node.puts).hasSize(1);
  }

  @Test
  void an_unreadable_response_completes_the_future() {
    Function<Object, Object> unreadable =
        response -> {
          throw new IllegalStateException("nonsense");
        };
    var failure =
        new Failure(
            "INTERNAL", "an answer that cannot be read: java.lang.IllegalStateException: nonsense");

    var nodes = new Nodes(List.of(ENDPOINT), List.of(node.connection()));
    var calls = new UnaryCalls(nodes, TIMEOUT);
    assertThat(
            calls.write(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance(), unreadable::apply))
        .succeedsWithin(TIMEOUT)
        .isEqualTo(new Outcome.Unknown<>(failure));
    assertThat(
            calls.read(
                KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance(), unreadable::apply))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(EtcdException.class)
        .withMessageContaining(failure.message());
  }

  @Test
  void a_write_that_was_never_sent_has_failed() {
    var nowhere = InProcessChannelBuilder.forName("nobody is here").directExecutor().build();
    try (var lost = client(nowhere, Duration.ofSeconds(20))) {
      assertThat(lost.put(KEY, VALUE)).isInstanceOf(Outcome.Failed.class);
    }
  }

  @Test
  void a_server_is_added_with_its_peer_addresses_and_gets_an_id() {
    var urls = List.of("http://10.0.0.4:2380", "http://10.1.0.4:2380");

    assertThat(client.addMember(urls)).isEqualTo(new ClusterMember(4, "", urls, List.of(), false));
    assertThat(client.addLearner(urls)).isEqualTo(new ClusterMember(4, "", urls, List.of(), true));
  }

  @Test
  void a_member_is_removed_by_its_id() {
    client.removeMember(3);
    assertThatThrownBy(() -> client.removeMember(5))
        .isInstanceOf(EtcdException.class)
        .hasMessage("fake:1: NOT_FOUND: etcdserver: member not found");
  }

  @Test
  void a_hash_is_of_the_revision_that_was_asked_for() {
    assertThat(client.hash(17)).isEqualTo(1700);
  }

  @Test
  void a_failed_read_names_the_endpoint_and_the_code() {
    assertThatThrownBy(client::status)
        .isInstanceOf(EtcdException.class)
        .hasMessageStartingWith("fake:1: UNIMPLEMENTED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1:2379", "http://10.0.0.1:2379", "http://10.0.0.1:2379/"})
  void an_endpoint_may_be_written_with_and_without_its_scheme(String text) {
    assertThat(Endpoint.parse(text)).isEqualTo(new Endpoint("10.0.0.1", 2379));
  }

  @Test
  void an_ipv6_endpoint_keeps_its_brackets_in_print() {
    assertThat(Endpoint.parse("http://[::1]:2379")).isEqualTo(new Endpoint("::1", 2379));
    assertThat(Endpoint.parse("[::1]:2379")).hasToString("[::1]:2379");
    assertThat(Endpoint.parse("https://[::1]:2379"))
        .isEqualTo(new Endpoint("::1", 2379).withTls(ClientTls.BY_JAVA))
        .hasToString("https://[::1]:2379");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "localhost", "host:port", "a:1/path", "https://a", "a:0", "a:70000", "a b:1"})
  void a_malformed_endpoint_is_an_illegal_argument(String text) {
    assertThatThrownBy(() -> Endpoint.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void a_prefix_of_highest_bytes_has_no_end() {
    assertThat(ProtoBytes.endOfPrefix(Bytes.wrap(new byte[] {1, -1, -1})).toByteArray())
        .containsExactly(2);
    assertThat(ProtoBytes.endOfPrefix(Bytes.wrap(new byte[] {-1})).toByteArray())
        .containsExactly(0);
    assertThat(ProtoBytes.endOfPrefix(Bytes.EMPTY).toByteArray()).containsExactly(0);
  }

  @Test
  void a_host_name_may_have_underscores_but_no_other_signs() {
    assertThat(Endpoint.parse("shop_etcd_1:2379")).isEqualTo(new Endpoint("shop_etcd_1", 2379));
    assertThat(Endpoint.parse("https://_x.shop_net:1/")).hasToString("https://_x.shop_net:1");
    assertThatThrownBy(() -> Endpoint.parse("shop_etcd:23_9"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> EtcdClient.of(new Endpoint("shop_e!", 1), Duration.ofSeconds(1)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
