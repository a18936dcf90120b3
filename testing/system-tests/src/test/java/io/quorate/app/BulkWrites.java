package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/// Writes so many large values that servers keep keys and values in state files.
final class BulkWrites {
  private static final int VALUES_PER_ROUND = 64;
  private static final int VALUE_BYTES = 256 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private int written;

  /// Writes another 16 MiB.
  void write(ServerProcess through) {
    try (EtcdClient client = EtcdClient.of(through.endpoint(), TIMEOUT)) {
      for (int end = written + VALUES_PER_ROUND; written < end; written++) {
        var _ =
            LocalCluster.await(
                "a large write",
                () ->
                    Optional.of(client.put(key(written), value(written)))
                        .filter(Outcome.Done.class::isInstance));
      }
    }
  }

  /// Checks that a member which has caught up has every value itself.
  void verify(ServerProcess node) {
    try (EtcdClient client = EtcdClient.of(node.endpoint(), TIMEOUT)) {
      for (int i = 0; i < written; i++) {
        Bytes expected = value(i);
        assertThat(client.get(key(i), ReadLevel.SERIALIZABLE).first())
            .withFailMessage("%s lacks the large value %d", node.name(), i)
            .matches(found -> found.filter(kv -> kv.value().equals(expected)).isPresent());
      }
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("bulk/" + number);
  }

  private static Bytes value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return Bytes.wrap(value);
  }
}
