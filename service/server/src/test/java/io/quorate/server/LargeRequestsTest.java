package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.OpenResponse;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server whose `--max-request-bytes` exceeds the node's default limit for commands.
class LargeRequestsTest {
  private static final ByteString KEY = TestServer.bytes("k");
  private static final ByteString VALUE = ByteString.copyFrom(new byte[9 << 20]);

  @TempDir private Path folder;

  private TestServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    server =
        TestServer.alone(
            folder, ServerLimits.of(1L << 30, 10_000), "--max-request-bytes=" + (10 << 20));
    channel = server.newChannel();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private static PutRequest put() {
    return PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build();
  }

  @Test
  void all_kinds_of_writes_accept_requests_of_this_size() {
    var _ = KVGrpc.newBlockingStub(channel).put(put());

    SessionGrpc.SessionBlockingStub sessions = SessionGrpc.newBlockingStub(channel);
    OpenResponse session = sessions.open(OpenRequest.getDefaultInstance());
    RequestOp write = RequestOp.newBuilder().setRequestPut(put()).build();
    var _ =
        sessions.execute(
            ExecuteRequest.newBuilder()
                .setSession(session.getSession())
                .setGroup(session.getGroup())
                .setNumber(1)
                .setLowest(1)
                .setCommand(write)
                .build());

    var _ =
        KeyspacesGrpc.newBlockingStub(channel)
            .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
    var _ =
        TransactionsGrpc.newBlockingStub(channel)
            .commit(
                CommitRequest.newBuilder()
                    .addParts(Part.newBuilder().setKeyspace("default").addWrites(write))
                    .addParts(Part.newBuilder().setKeyspace("orders").addWrites(write))
                    .build());
    assertThat(
            KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder().setKey(KEY).build())
                .getKvs(0))
        .satisfies(found -> assertThat(found.getValue()).isEqualTo(VALUE))
        .satisfies(found -> assertThat(found.getVersion()).isEqualTo(3));
  }
}
