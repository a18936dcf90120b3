package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.grpc.ClientHeadroom;
import io.quorate.memory.Account;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.MemoryHolder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  private final ConnectionLimit limit = new ConnectionLimit(8, new Account(1 << 20));
  private final EmbeddedChannel listening = new EmbeddedChannel(limit.entrance(8));

  private static EmbeddedChannel connection(int host) {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress("127.0.0." + host, 1);
      }
    };
  }

  private boolean isAccepted(EmbeddedChannel connection) {
    return isAccepted(connection, listening);
  }

  private static boolean isAccepted(EmbeddedChannel connection, EmbeddedChannel listening) {
    listening.writeInbound(connection);
    boolean passedOn = connection.equals(listening.readInbound());
    assertThat(connection.isOpen()).isEqualTo(passedOn);
    return passedOn;
  }

  @Test
  void a_single_host_cannot_use_all_connections() {
    EmbeddedChannel first = connection(1);
    assertThat(isAccepted(first)).isTrue();
    for (int i = 1; i < 6; i++) {
      assertThat(isAccepted(connection(1))).isTrue();
    }
    assertThat(isAccepted(connection(1))).isFalse();
    assertThat(isAccepted(connection(2))).isTrue();
    assertThat(isAccepted(connection(3))).isTrue();
    assertThat(isAccepted(connection(4))).as("there are 8").isFalse();
    var _ = first.close();
    assertThat(isAccepted(connection(1))).isTrue();
    MetricsText text = new MetricsText();
    limit.writeTo(text);
    assertThat(text.toString())
        .contains(
            "quorate_client_connections 8\n",
            "quorate_client_connections_max 8\n",
            "quorate_client_connections_refused_total 2\n");
  }

  @Test
  void there_can_be_more_connections_that_need_less_memory() {
    EmbeddedChannel small = new EmbeddedChannel(limit.entrance(32));
    for (int i = 0; i < 16; i++) {
      assertThat(isAccepted(connection(i % 2), small)).isTrue();
    }
    for (int i = 0; i < 4; i++) {
      assertThat(isAccepted(connection(3))).isTrue();
    }
    assertThat(isAccepted(connection(4))).isFalse();
    assertThat(isAccepted(connection(4), small)).isFalse();
  }

  /// A connection from each of these hosts, which must be accepted.
  private List<EmbeddedChannel> connect(int... hosts) {
    List<EmbeddedChannel> connections =
        Arrays.stream(hosts).mapToObj(ConnectionLimitTest::connection).toList();
    assertThat(connections).allMatch(this::isAccepted);
    return connections;
  }

  @Test
  void the_files_that_are_left_limit_all_connections_and_those_of_a_host() {
    limit.limitByFiles(4, 4);
    connect(1, 1, 1);
    assertThat(isAccepted(connection(1))).isFalse();
    connect(2);
    assertThat(isAccepted(connection(3))).isFalse();
    limit.limitByFiles(5, 5);
    connect(3);
  }

  @Test
  void files_are_taken_from_the_newest_connections_of_the_host_with_the_most() {
    List<EmbeddedChannel> connections = connect(1, 1, 1, 1, 1, 2, 3);
    limit.limitByFiles(2, 7);
    connections.forEach(EmbeddedChannel::runPendingTasks);
    assertThat(connections).allMatch(EmbeddedChannel::isOpen);

    limit.limitByFiles(2, 5);
    limit.limitByFiles(2, 4); // before the first two have closed
    connections.forEach(EmbeddedChannel::runPendingTasks);
    assertThat(connections)
        .map(EmbeddedChannel::isOpen)
        .containsExactly(true, true, false, false, false, true, true);
  }

  private List<EmbeddedChannel> connectAs(String tenant, int... hosts) {
    List<EmbeddedChannel> connections = new ArrayList<>();
    for (int host : hosts) {
      connections.add(connect(host).getFirst());
      ClientHeadroom.assign(connections.getLast(), tenant);
    }
    return connections;
  }

  private static long open(List<EmbeddedChannel> connections) {
    connections.forEach(EmbeddedChannel::runPendingTasks);
    return connections.stream().filter(EmbeddedChannel::isOpen).count();
  }

  @Test
  void the_tenant_with_most_connections_makes_room_for_others() {
    limit.keepReserveIf(() -> true);
    List<EmbeddedChannel> red = connectAs("red", 1, 2, 3, 1, 2, 3, 1, 2, 3, 1, 2, 3);
    assertThat(open(red)).isBetween(6L, 7L);
    List<EmbeddedChannel> blue = connectAs("blue", 4, 4);
    List<EmbeddedChannel> operator = connect(5);
    assertThat(open(blue) + open(operator)).isEqualTo(3);
    assertThat(red.getFirst().isOpen()).as("the newest ones are closed").isTrue();
  }

  @Test
  void strangers_lose_their_oldest_connections_and_displace_nobody() {
    limit.keepReserveIf(() -> true);
    List<EmbeddedChannel> others = connectAs(MemoryHolder.OPERATOR, 4);
    others.addAll(connectAs("blue", 4, 4));
    List<EmbeddedChannel> strangers = connectAs(MemoryHolder.STRANGER, 1, 2, 3, 1, 2, 3, 1, 2, 3);
    assertThat(open(strangers)).isLessThan(6);
    assertThat(strangers.getLast().isOpen()).isTrue();
    assertThat(open(others)).isEqualTo(3);
  }

  @Test
  void a_tenant_leaves_room_for_others_on_its_host() {
    limit.keepReserveIf(() -> true);
    connectAs("red", 1, 1, 1, 1, 1, 1, 1, 1);
    assertThat(open(connectAs("blue", 1, 1))).isEqualTo(2);
  }

  @Test
  void files_are_taken_from_the_tenant_with_most_connections() {
    limit.keepReserveIf(() -> true);
    List<EmbeddedChannel> red = connectAs("red", 1, 2, 3, 4);
    List<EmbeddedChannel> blue = connectAs("blue", 5, 5);
    limit.limitByFiles(4, 4);
    assertThat(List.of(open(red), open(blue))).containsExactly(2L, 2L);
  }

  @Test
  void the_only_tenant_may_use_all_connections() {
    assertThat(open(connectAs("default", 1, 1, 1, 1, 2, 2, 2, 2))).isEqualTo(8);
  }

  @Test
  void file_descriptors_and_memory_limit_the_connections() {
    assertThat(ServerLimits.of(1L << 30, 1024).connectionsMax()).isEqualTo(768);
    assertThat(ServerLimits.of(1L << 30, 256).connectionsMax()).isEqualTo(78);
    assertThat(ServerLimits.of(1L << 30, 110).connectionsMax()).isEqualTo(5);
    assertThat(ServerLimits.of(64 << 20, Long.MAX_VALUE).connectionsMax()).isEqualTo(512);
    assertThat(ServerLimits.of(64 << 20, Long.MAX_VALUE).smallConnectionsMax()).isEqualTo(2048);
    assertThat(ServerLimits.of(1L << 30, 1024).smallConnectionsMax()).isEqualTo(768);
  }
}
