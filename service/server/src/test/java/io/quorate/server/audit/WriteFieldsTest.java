package io.quorate.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WriteFieldsTest {
  private static final TxnRequest TXN =
      TxnRequest.newBuilder()
          .addCompare(Compare.getDefaultInstance())
          .addSuccess(put("then"))
          .addFailure(put("else"))
          .build();

  private static RequestOp put(String key) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("secret")))
        .build();
  }

  private static Stream<String> lines(Object request, @Nullable Object response) {
    return WriteFields.of(request, "a", response).map(AuditLine::toString);
  }

  @Test
  void a_txn_shows_its_executed_branch_or_else_both() {
    assertThat(lines(TXN, TxnResponse.getDefaultInstance()))
        .containsExactly("{keyspace=a, change=put, key=else}");
    assertThat(lines(TXN, null))
        .containsExactly(
            "{keyspace=a, change=put, key=then, conditional=true}",
            "{keyspace=a, change=put, key=else, conditional=true}");
  }

  @Test
  void sessions_and_transactions_show_their_writes() {
    assertThat(lines(ExecuteRequest.newBuilder().setCommand(put("k")).build(), null))
        .containsExactly("{keyspace=a, change=put, key=k}");
    Part part = Part.newBuilder().setKeyspace("b").addWrites(put("k")).build();
    assertThat(lines(CommitRequest.newBuilder().addParts(part).build(), null))
        .containsExactly("{keyspace=b, change=put, key=k}");
  }

  @Test
  void keys_are_escaped_and_cut() {
    assertThat(lines(put("\n\\" + "k".repeat(2000)).getRequestPut(), null))
        .containsExactly("{keyspace=a, change=put, key=\\x0a\\x5c" + "k".repeat(1022) + "...}");
  }
}
