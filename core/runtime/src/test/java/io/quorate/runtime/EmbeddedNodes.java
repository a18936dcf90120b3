package io.quorate.runtime;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.version.ClusterVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;

/// Real nodes with two groups of [Notes] each, as a program would embed them.
final class EmbeddedNodes implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(20);
  static final List<Long> GROUPS = List.of(1L, 2L);

  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withEngineOptions(
          EngineOptions.DEFAULT.withTimeouts(Duration.ofMillis(300), Duration.ofMillis(30)));

  private record Running(LiveNode node, Map<Long, Group<Notes, Integer>> groups) {}

  private final Path folder;
  private final long cluster;
  private final NodeOptions options;
  private final Map<Integer, HostPort> addresses = new ConcurrentHashMap<>();
  private final Map<Integer, Running> running = new ConcurrentSkipListMap<>();
  private final Map<Integer, ClusterVersion> pins = new ConcurrentHashMap<>();

  EmbeddedNodes(Path folder, long cluster) {
    this(folder, cluster, EngineName.RAFT);
  }

  EmbeddedNodes(Path folder, long cluster, EngineName engine) {
    this.folder = folder;
    this.cluster = cluster;
    this.options = OPTIONS.withEngine(EngineKind.of(engine));
  }

  HostPort address(int number) {
    return addresses.computeIfAbsent(number, _ -> LiveMembersTest.freePort());
  }

  Path directory(int number) {
    return folder.resolve("cluster%d-node%d".formatted(cluster, number));
  }

  /// @param others the nodes whose addresses are in the settings, besides its own
  LiveNode.Settings settings(int self, int... others) {
    Map<Integer, String> members = new TreeMap<>(Map.of(self, address(self).toString()));
    Arrays.stream(others).forEach(other -> members.put(other, address(other).toString()));
    return LiveNode.Settings.of(directory(self), self, members)
        .withCluster(cluster)
        .withOptions(options);
  }

  /// For the next start of the node only.
  void pin(int number, ClusterVersion version) {
    pins.put(number, version);
  }

  void found(int... founders) {
    Arrays.stream(founders).forEach(each -> host(each, founders));
  }

  void host(int self, int... founders) {
    start(self, settings(self, founders), false);
  }

  void join(int self, int... known) {
    start(self, settings(self, known), true);
  }

  private void start(int self, LiveNode.Settings settings, boolean joins) {
    LiveNode node = LiveNode.openWithoutSyncs(settings);
    Map<Long, Group<Notes, Integer>> groups = new TreeMap<>();
    for (long group : GROUPS) {
      groups.put(group, joins ? node.join(group, new Notes()) : node.host(group, new Notes()));
    }
    running.put(self, new Running(node, groups));
    Optional.ofNullable(pins.remove(self)).ifPresent(node::pinClusterVersion);
    node.start();
  }

  void stop(int number) {
    Objects.requireNonNull(running.remove(number)).node().close();
  }

  LiveNode node(int number) {
    return Objects.requireNonNull(running.get(number)).node();
  }

  Group<Notes, Integer> group(int number, long group) {
    return Objects.requireNonNull(Objects.requireNonNull(running.get(number)).groups().get(group));
  }

  void add(int at, int added) throws InterruptedException, TimeoutException {
    node(at).addNode(new NodeId(added), address(added), PATIENCE);
  }

  void remove(int at, int removed) throws InterruptedException, TimeoutException {
    node(at).removeNode(new NodeId(removed), PATIENCE);
  }

  /// Makes a node the leader of a group.
  void lead(int number, long group) {
    LiveMembersTest.await(() -> {
      for (int each : running.keySet()) {
        if (each != number && group(each, group).status().engine().leads()) {
          var _ = group(each, group).transferLeadership(new NodeId(number)).join();
        }
      }
      return group(number, group).status().engine().leads();
    });
  }

  /// Adds a note to each group, and repeats that while it is refused.
  void write(int at, String text) {
    for (long group : GROUPS) {
      LiveMembersTest.await(() ->
          !(group(at, group).submit(Bytes.utf8(text)).join() instanceof Outcome.Refused<Integer>));
    }
  }

  List<String> read(int at, long group) {
    Group<Notes, Integer> notes = group(at, group);
    LiveMembersTest.await(() ->
        notes.query(Consistency.LINEARIZABLE, _ -> true).join() instanceof Outcome.Done<Boolean>);
    return notes.query(Consistency.SERIALIZABLE, Notes::texts).join().orElseThrow();
  }

  /// The configurations of the groups at a node, without duplicates.
  List<String> members(int at) {
    return GROUPS.stream()
        .map(group -> group(at, group).status().engine().configuration().toString())
        .distinct()
        .toList();
  }

  @Override
  public void close() {
    running.keySet().forEach(this::stop);
  }
}
