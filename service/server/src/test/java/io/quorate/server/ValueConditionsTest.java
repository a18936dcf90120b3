package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.Compare.CompareTarget;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.OpenResponse;
import io.quorate.api.session.SessionGrpc;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Answers to writes that depend on a stored value, by a server without other members. Its log has
/// another command than the client has sent.
class ValueConditionsTest {
  private static final ByteString KEY = TestServer.bytes("a");

  private TestServer server;

  @BeforeEach
  void start(@TempDir Path folder) {
    server = TestServer.alone(folder, ServerLimits.ofProcess());
    server.put("a", 1);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static PutRequest keep() {
    return PutRequest.newBuilder().setKey(KEY).setIgnoreValue(true).setPrevKv(true).build();
  }

  private static TxnRequest keepIf(ByteString value) {
    Compare compare =
        Compare.newBuilder().setKey(KEY).setTarget(CompareTarget.VALUE).setValue(value).build();
    return TxnRequest.newBuilder()
        .addCompare(compare)
        .addSuccess(RequestOp.newBuilder().setRequestPut(keep()))
        .build();
  }

  @Test
  void a_put_that_keeps_the_value_returns_the_previous_version() {
    var answer = server.kv().put(keep());
    assertThat(answer.getHeader().getRevision()).isEqualTo(server.revisionAfter(2));
    assertThat(answer.getPrevKv().getModRevision()).isEqualTo(server.revisionAfter(1));
    assertThat(server.kv().put(keep()).getPrevKv().getValue())
        .isEqualTo(answer.getPrevKv().getValue());
  }

  @Test
  void a_txn_that_compares_the_value_says_which_branch_has_run() {
    ByteString value = server.kv().put(keep()).getPrevKv().getValue();
    TxnResponse equal = server.kv().txn(keepIf(value));
    assertThat(equal.getSucceeded()).isTrue();
    assertThat(equal.getHeader().getRevision()).isEqualTo(server.revisionAfter(3));
    assertThat(equal.getResponses(0).getResponsePut().getPrevKv().getModRevision())
        .isEqualTo(server.revisionAfter(2));
    TxnResponse different = server.kv().txn(keepIf(TestServer.bytes("other")));
    assertThat(different.getSucceeded()).isFalse();
    assertThat(different.getResponsesCount()).isZero();
  }

  @Test
  void a_repeated_write_of_a_session_has_the_same_answer() {
    ByteString value = server.kv().put(keep()).getPrevKv().getValue();
    var sessions = SessionGrpc.newBlockingStub(server.channel());
    OpenResponse opened = sessions.open(OpenRequest.getDefaultInstance());
    ExecuteRequest request =
        ExecuteRequest.newBuilder()
            .setSession(opened.getSession())
            .setGroup(opened.getGroup())
            .setNumber(1)
            .setLowest(1)
            .setCommand(RequestOp.newBuilder().setRequestTxn(keepIf(value)))
            .build();
    ExecuteResponse first = sessions.execute(request);
    assertThat(first.getResult().getResponseTxn().getSucceeded()).isTrue();
    assertThat(first.getResult().getResponseTxn().getResponses(0).hasResponsePut()).isTrue();
    assertThat(sessions.execute(request).getResult()).isEqualTo(first.getResult());
  }
}
