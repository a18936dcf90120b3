package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.SessionGrpc;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Small requests whose answers exceed the memory of the server.
class LargeAnswersTest {
  private static final ServerLimits BOUNDS =
      new ServerLimits(
          Duration.ofSeconds(10),
          Duration.ofSeconds(10),
          1000,
          600,
          600,
          Long.MAX_VALUE,
          MemoryTable.ofHeap(8L << 30)
              .with(Share.CLIENTS, 32 << 20)
              .with(Share.COMMANDS, 16 << 20)
              .with(Share.RESPONSES, 32 << 20)
              .with(Share.CACHES, 32 << 20));
  private static final RequestOp PUT =
      RequestOp.newBuilder()
          .setRequestPut(
              PutRequest.newBuilder().setKey(TestServer.bytes("x")).setValue(TestServer.bytes("1")))
          .build();
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(TestServer.bytes("v"))
          .setRangeEnd(TestServer.bytes("w"))
          .build();

  @TempDir private Path folder;
  private TestServer server;

  @BeforeEach
  void start() {
    server = TestServer.alone(folder, BOUNDS);
    for (int i = 0; i < 4; i++) {
      server.put("v" + i, 1_000_000);
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static TxnRequest txn(int ranges, RequestOp... others) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (RequestOp other : others) {
      txn.addSuccess(other);
    }
    for (int i = 0; i < ranges; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(ALL));
    }
    return txn.build();
  }

  private long revision() {
    return server
        .kv()
        .range(RangeRequest.newBuilder().setKey(ALL.getKey()).build())
        .getHeader()
        .getRevision();
  }

  private static void assertTooLarge(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
              assertThat(e).hasMessageContaining("the request reads too much");
            });
  }

  @Test
  void a_write_whose_answer_would_be_too_large_is_not_executed() {
    long before = revision();
    assertTooLarge(() -> server.kv().txn(txn(100, PUT)));
    assertThat(revision()).isEqualTo(before);
    assertThat(server.kv().txn(txn(3, PUT)).getResponsesCount()).isEqualTo(4);
    assertThat(revision()).isEqualTo(before + 1);
  }

  @Test
  void a_read_whose_answer_is_too_large_is_refused() {
    assertTooLarge(() -> server.kv().txn(txn(100)));
    assertThat(server.serves()).isTrue();
  }

  @Test
  void a_large_answer_does_not_end_other_sessions() {
    SessionGrpc.SessionBlockingStub sessions = SessionGrpc.newBlockingStub(server.channel());
    long one = sessions.open(OpenRequest.getDefaultInstance()).getSession();
    long other = sessions.open(OpenRequest.getDefaultInstance()).getSession();
    RequestOp.Builder large = RequestOp.newBuilder().setRequestTxn(txn(5, PUT));
    assertTooLarge(() -> sessions.execute(command(other, large)));
    assertThat(sessions.execute(command(one, PUT.toBuilder())).getResult().hasResponsePut())
        .isTrue();
  }

  private static ExecuteRequest command(long session, RequestOp.Builder command) {
    return ExecuteRequest.newBuilder()
        .setSession(session)
        .setNumber(1)
        .setLowest(1)
        .setCommand(command)
        .build();
  }

  /// Uses etcd's maximum depth.
  @Test
  void txns_can_be_nested_as_deeply_as_max_txn_ops() {
    assertThat(server.kv().txn(nested(40)).getSucceeded()).isTrue();
    long before = revision();
    // The answer is nested too deeply for this client, but the server accepts the request.
    assertThatThrownBy(() -> server.kv().txn(nested(128)))
        .isInstanceOf(StatusRuntimeException.class);
    assertThat(revision()).isEqualTo(before + 1);
    assertThatThrownBy(() -> server.kv().txn(nested(129)))
        .hasMessageContaining("etcdserver: too many operations in txn request");
  }

  @Test
  void txns_can_be_nested_as_deeply_in_json() {
    assertThat(server.post("/v3/kv/txn", nestedJson(128)))
        .satisfies(answer -> {
          assertThat(answer.statusCode()).isEqualTo(200);
          assertThat(answer.body()).contains("response_put");
        });
    assertThat(server.post("/v3/kv/txn", nestedJson(129)))
        .satisfies(answer -> {
          assertThat(answer.statusCode()).isEqualTo(400);
          assertThat(answer.body()).contains("etcdserver: too many operations in txn request");
        });
  }

  private static String nestedJson(int depth) {
    return "{\"success\":[{\"request_txn\":".repeat(depth - 1)
        + "{\"success\":[{\"request_put\":{\"key\":\"eA==\"}}]}"
        + "}]}".repeat(depth - 1);
  }

  private static TxnRequest nested(int depth) {
    TxnRequest txn = txn(0, PUT);
    for (int i = 1; i < depth; i++) {
      txn = txn(0, RequestOp.newBuilder().setRequestTxn(txn).build());
    }
    return txn;
  }

  @Test
  void unknown_enum_names_are_refused() {
    for (String unknownField : new String[] {"", "\"nothing\":[{}],"}) {
      String txn =
          """
          {%s"compare":[{"key":"eA==","target":"VERSION","result":"%s"}],
           "success":[{"request_put":{"key":"eA=="}}]}
          """;
      assertThat(server.post("/v3/kv/txn", txn.formatted(unknownField, "NOT EQUAL")))
          .satisfies(answer -> {
            assertThat(answer.statusCode()).isEqualTo(400);
            assertThat(answer.body()).contains("NOT EQUAL");
          });
      assertThat(server.post("/v3/kv/txn", txn.formatted(unknownField, "NOT_EQUAL")).statusCode())
          .isEqualTo(200);
    }
  }
}
