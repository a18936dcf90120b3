package io.quorate.workloads;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class ClientThreadsTest {
  /// Not an internal error, but for example a full disk.
  @Test
  void a_history_that_cannot_be_written_is_named() {
    UncheckedIOException full = new UncheckedIOException("full", new IOException("full"));
    HistoryWriter history = new HistoryWriter(Optional.empty(), new Clock(Environment.system()));
    Workload workload =
        new Histories("any", "linearizable:set", null, history) {
          @Override
          public Client client(EtcdClient connection, RandomGenerator random) {
            throw full;
          }
        };
    ClientThreads clients = new ClientThreads(ClientProcess.SYSTEM, 10);
    clients.start(workload, List.of(new Endpoint("127.0.0.1", 1)), 1);

    assertThatThrownBy(clients::close).isSameAs(full);
  }
}
