package io.quorate.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.event.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated // it reads the log
class NodeEventLogTest {
  static {
    // While another test class starts SLF4J, that returns substitutes for its loggers.
    synchronized (LoggerFactory.class) {
      LoggerFactory.getILoggerFactory();
    }
  }

  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(LiveNode.class);
  private static final NodeId ONE = new NodeId(0xa1);
  private static final NodeId TWO = new NodeId(0xa2);

  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final List<Runnable> alarms = new ArrayList<>();
  private final NodeEventLog log = new NodeEventLog((_, alarm) -> alarms.add(alarm));

  @BeforeEach
  void listen() {
    lines.start();
    LOGGER.setLevel(Level.INFO);
    LOGGER.setAdditive(false);
    LOGGER.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    LOGGER.detachAppender(lines);
    LOGGER.setAdditive(true);
    LOGGER.setLevel(null);
  }

  /// What was written since this was called last.
  private List<String> written() {
    List<String> written =
        lines.list.stream()
            .map(line ->
                line.getFormattedMessage()
                    + line.getKeyValuePairs().stream()
                        .map(field -> " %s=%s".formatted(field.key, field.value))
                        .collect(Collectors.joining()))
            .toList();
    lines.list.clear();
    return written;
  }

  @Test
  void a_line_names_the_group_and_its_leader() {
    log.tell(new NodeEvent.LeaderLost(2, 7, ONE));
    log.tell(new NodeEvent.LeaderElected(2, 8, TWO));
    log.tell(new NodeEvent.PeerDisconnected(ONE));
    assertThat(written())
        .containsExactly(
            "leader lost group=2 former=a1 epoch=7",
            "leader elected group=2 leader=a2 epoch=8",
            "lost the connection to peer peer=a1");
  }

  @Test
  void names_are_added_to_numbers() {
    log.useNames(
        new EventNames() {
          @Override
          public Optional<String> group(long group) {
            return Optional.of("keyspace orders").filter(_ -> group == 1000);
          }

          @Override
          public Optional<String> node(NodeId node) {
            return Optional.of("n" + (node.value() - 0xa0));
          }
        });
    log.tell(new NodeEvent.LeaderElected(1000, 8, TWO));
    log.tell(new NodeEvent.MembersChanged(7, 3, Configuration.of(List.of(ONE, TWO))));
    assertThat(written())
        .containsExactly(
            "leader elected group=1000 groupName=keyspace orders leader=a2 leaderName=n2 epoch=8",
            "members changed group=7 members={a1,a2} memberNames=n1,n2 index=3");
  }

  @Test
  void simultaneous_events_of_many_groups_are_summarized() {
    for (int group = 1; group <= 1000; group++) {
      log.tell(new NodeEvent.LeaderElected(group, group, group % 2 == 0 ? ONE : TWO));
    }
    assertThat(written()).hasSize(10).startsWith("leader elected group=1 leader=a2 epoch=1");
    assertThat(alarms).hasSize(1);
    alarms.removeFirst().run();
    assertThat(written())
        .containsExactly(
            "leader elected in other groups, too groups=495 leader=a2",
            "leader elected in other groups, too groups=495 leader=a1");
    log.tell(new NodeEvent.LeaderElected(1, 1001, ONE));
    assertThat(written()).containsExactly("leader elected group=1 leader=a1 epoch=1001");
    alarms.removeFirst().run();
    assertThat(written()).isEmpty();
  }
}
