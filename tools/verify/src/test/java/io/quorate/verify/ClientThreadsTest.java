package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientThreadsTest {
  @TempDir private Path folder;

  /// Not an internal error, but for example a full disk.
  @Test
  void a_history_that_cannot_be_written_is_named() {
    UncheckedIOException full = new UncheckedIOException("full", new IOException("full"));
    HistoryWriter history = new HistoryWriter(folder.resolve("history"), new Clock());
    Workload workload =
        new Histories("any", "linearizable:set", null, history) {
          @Override
          public Client client(EtcdClient connection, RandomGenerator random) {
            throw full;
          }
        };
    ClientThreads clients = new ClientThreads();
    clients.start(workload, List.of(new Endpoint("127.0.0.1", 1)), 1, 1);

    assertThatThrownBy(clients::close).isSameAs(full);
  }
}
