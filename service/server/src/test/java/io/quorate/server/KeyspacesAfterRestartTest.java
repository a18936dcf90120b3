package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.protocol.EngineName;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A member restarts while the other one is down.
@Timeout(60)
class KeyspacesAfterRestartTest {
  private static final List<String> NAMES = List.of(KeyspaceEntry.DEFAULT, "orders");
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void the_first_client_finds_the_last_write_of_each_keyspace(EngineName engine) throws Exception {
    List<Integer> ports = FreePorts.find(2);
    try (TestServer a = TestServer.ofTwo("a", ports, engine, folder.resolve("a"));
        TestServer b = TestServer.ofTwo("b", ports, engine, folder.resolve("b"))) {
      a.await("both members", () -> a.server().ready().isDone() && b.server().ready().isDone());
      var _ =
          KeyspacesGrpc.newBlockingStub(b.channel())
              .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
      for (String name : NAMES) {
        var _ = keys(b, name).put(PutRequest.newBuilder().setKey(KEY).build());
      }
    }
    try (TestServer b = TestServer.ofTwo("b", ports, engine, folder.resolve("b"))) {
      for (String name : NAMES) {
        assertThat(b.server().core().keyspaces().find(name).orElseThrow().changes().revision())
            .as("the revision at which watches of %s begin", name)
            .isEqualTo(b.revisionAfter(1));
      }
      RangeRequest read = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
      for (String name : NAMES) {
        assertThat(keys(b, name).range(read).getCount()).as(name).isOne();
      }
    }
  }

  private static KVGrpc.KVBlockingStub keys(TestServer server, String keyspace) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return KVGrpc.newBlockingStub(server.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
