package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdServerTest {
  @TempDir private Path folder;

  @Test
  void a_server_stops_if_it_cannot_follow_changes_any_more() throws Exception {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      IllegalStateException cause = new IllegalStateException("on purpose");
      server
          .server()
          .repeat(
              Duration.ofMillis(1),
              () -> {
                throw cause;
              });
      assertThat(server.server().failure().get(10, TimeUnit.SECONDS)).isSameAs(cause);
    }
  }

  @Test
  void pings_and_their_timeout_can_be_disabled() {
    try (TestServer server =
        TestServer.alone(
            folder,
            TestServer.TIGHT,
            "--grpc-keepalive-interval=0",
            "--grpc-keepalive-timeout=0")) {
      assertThat(server.serves()).isTrue();
    }
  }
}
