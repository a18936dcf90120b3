package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyspaceOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The responses of a real port count against a keyspace's limit of bytes, also those in parts.
class RateLimitedResponseTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @ParameterizedTest
  @ValueSource(ints = {100_000, 1_000_000})
  void one_large_response_uses_up_the_limit(int valueBytes, @TempDir Path folder) {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT);
        EtcdClient client =
            EtcdClient.of(new Endpoint("127.0.0.1", server.port()), Duration.ofSeconds(30))) {
      client.createKeyspace("a");
      EtcdClient limited = client.inKeyspace("a");
      var _ = limited.put(KEY, Bytes.utf8("v".repeat(valueBytes))).orElseThrow();
      client.keyspaceAdmin().update("a", KeyspaceOptions.NONE.withBytesPerSecond(1000));
      RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

      server.await(
          "a refusal",
          () ->
              catchThrowable(() -> limited.callAsync(KVGrpc.getRangeMethod(), read).join())
                  != null);

      assertThat(limited.put(KEY, KEY)).asString().contains("limited to 1000 bytes a second");
    }
  }
}
