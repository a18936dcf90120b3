package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.CommitResponse;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Transactions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions across two keyspaces through the client port of a server.
class TransactionsTest {
  @TempDir private Path folder;

  private TestServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    server = TestServer.alone(folder, TestServer.TIGHT);
    channel = server.newChannel();
    var _ =
        KeyspacesGrpc.newBlockingStub(channel)
            .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private KVGrpc.KVBlockingStub in(String keyspace) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  private static RangeRequest get(String key) {
    return RangeRequest.newBuilder().setKey(text(key)).build();
  }

  private static Part part(String keyspace, RangeResponse found, String key, String value) {
    return Part.newBuilder()
        .setKeyspace(keyspace)
        .addSeen(
            Seen.newBuilder()
                .setKey(text(key))
                .setRevision(found.getHeader().getRevision())
                .setCount(found.getCount()))
        .addWrites(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(text(key)).setValue(text(value))))
        .build();
  }

  private Transactions transactions() {
    return Transactions.of(
        List.of(new Endpoint("127.0.0.1", server.port())), Duration.ofSeconds(30));
  }

  private static boolean order(Transactions.Attempt attempt, int first, int end) {
    for (int number = first; number < end; number++) {
      attempt.put("orders", Bytes.utf8("o" + number), Bytes.utf8("1 piece"));
    }
    return true;
  }

  /// With more than four keys, the second attempt gets the range with its reservation.
  @Test
  void a_key_that_is_added_to_a_range_is_a_conflict() {
    try (Transactions transactions = transactions()) {
      transactions.run(attempt -> order(attempt, 0, 5)).orElseThrow();
      List<Integer> counts = new ArrayList<>();

      transactions
          .run(attempt -> {
            attempt.delete("orders", Bytes.utf8("o0"));
            counts.add(attempt.range("orders", Bytes.utf8("o"), Bytes.utf8("p")).size());
            return counts.size() > 1 || transactions.run(other -> order(other, 5, 6)).orElseThrow();
          })
          .orElseThrow();

      assertThat(counts).containsExactly(4, 5);
    }
  }

  @Test
  void a_range_of_more_than_a_thousand_keys_is_refused() {
    try (Transactions transactions = transactions()) {
      Transactions.Body<Integer> count =
          attempt -> attempt.range("orders", Bytes.utf8("o"), Bytes.utf8("p")).size();
      for (int hundreds = 0; hundreds < 1000; hundreds += 100) {
        int first = hundreds;
        transactions.run(attempt -> order(attempt, first, first + 100)).orElseThrow();
      }
      assertThat(transactions.run(count).orElseThrow()).isEqualTo(1000);
      transactions.run(attempt -> order(attempt, 1000, 1001)).orElseThrow();

      assertThatIllegalArgumentException()
          .isThrownBy(() -> transactions.run(count).orElseThrow())
          .withMessage("a range of 1001 keys; at most 1000 are allowed in a transaction");
    }
  }

  @Test
  void a_transaction_consists_of_normal_reads_and_a_commit() {
    CommitRequest request =
        CommitRequest.newBuilder()
            .addParts(part("default", in("default").range(get("stock")), "stock", "9"))
            .addParts(part("orders", in("orders").range(get("o1")), "o1", "1 piece"))
            .build();
    TransactionsGrpc.TransactionsBlockingStub transactions =
        TransactionsGrpc.newBlockingStub(channel);
    CommitResponse committed = transactions.commit(request);
    assertThat(committed.hasId()).isTrue();
    assertThat(in("default").range(get("stock")).getKvs(0).getValue()).isEqualTo(text("9"));
    assertThat(in("orders").range(get("o1")).getKvs(0).getValue()).isEqualTo(text("1 piece"));
    assertThat(in("default").range(get("o1")).getCount()).isZero();
    assertThat(transactions.list(ListRequest.getDefaultInstance()).getSilentList()).isEmpty();
    assertThat(catchThrowable(() -> transactions.commit(request)))
        .as("what it has seen has changed")
        .hasMessageContaining("ABORTED: quorate: keys read from stock on have changed");
  }
}
