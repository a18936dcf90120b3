package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Lock;
import io.quorate.testkit.QuorateServer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/// What the client logs about keys below the name of a lock.
@Timeout(60)
class ForeignKeyWarningsTest {
  private static final Bytes NAME = Bytes.utf8("printer");
  private static final Duration TTL = Duration.ofMinutes(1);

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final EtcdClient client = SERVER.client();

  @Test
  void a_foreign_key_with_a_lease_blocks_and_each_key_in_the_way_is_logged_once() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("io.quorate.client.ForeignKeyWarnings");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    client.put(Bytes.utf8("printer/paper"), Bytes.EMPTY).orElseThrow();
    try (Lock tray = client.lock(Bytes.utf8("printer/tray"), TTL)) {
      assertThat(client.tryLock(NAME, TTL, Duration.ZERO)).isEmpty();
      assertThat(client.tryLock(NAME, TTL, Duration.ZERO)).isEmpty();
      assertThat(log.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .satisfiesExactly(
              line -> assertThat(line).contains("printer/paper", "this client skips it"),
              line -> assertThat(line).contains(tray.key().toUtf8(), "all clients wait"));
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }
  }
}
