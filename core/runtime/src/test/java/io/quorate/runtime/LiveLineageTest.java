package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.recovery.LineageException;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.runtime.version.ClusterVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes whose data do not belong together, after one mistake of an operator.
@Timeout(60)
class LiveLineageTest {
  private static final long GROUP = 1;
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withEngineOptions(
          EngineOptions.DEFAULT.withTimeouts(Duration.ofMillis(300), Duration.ofMillis(30)));

  private record Running(LiveNode node, Group<Notes, Integer> group) {}

  @TempDir private Path folder;
  private final Map<Integer, List<HostPort>> places = new ConcurrentHashMap<>();
  private final Map<Integer, Running> running = new ConcurrentHashMap<>();

  @AfterEach
  void close() {
    running.values().forEach(each -> each.node.close());
  }

  @Test
  void new_founders_beside_an_existing_cluster_stop() {
    start(1, 1);
    put(1, "a");
    stop(1);
    start(1, 1, 2, 3);
    start(2, 1, 2, 3);
    assertThat(failure(2)).hasMessageContaining("does not grow by a longer list");
    put(1, "b");
  }

  /// The copy is of an earlier run of the node, or of the one that has written more afterwards.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void an_older_copy_of_a_disk_does_not_vote_and_is_rebuilt(boolean isOfSameRun)
      throws IOException {
    startAll();
    put(3, "a");
    if (!isOfSameRun) {
      stop(3);
    }
    copy(directory(3), folder.resolve("copy"));
    if (!isOfSameRun) {
      start(3, 1, 2, 3);
    }
    stop(2);
    put(1, "only on 1 and 3");
    put(1, "the log of 1 remembers the mark of 3");
    stop(1);
    stop(3);
    Files.move(directory(3), folder.resolve("newer"));
    Files.move(folder.resolve("copy"), directory(3));

    start(1, 1, 2, 3);
    start(3, 1, 2, 3);
    assertThat(failure(3)).hasMessageContaining("older copy");
    stop(3);
    stop(1);

    // Together, 2 and 3 would forget the writes.
    start(2, 1, 2, 3);
    CompletableFuture<Void> rebuilt =
        CompletableFuture.runAsync(() -> start(3, 1, 2, 3), Thread::startVirtualThread);
    assertThat(running.get(2).group.submit(Bytes.utf8("b"))).failsWithin(Duration.ofSeconds(1));
    start(1, 1, 2, 3);
    rebuilt.join();
    assertThat(read(3)).contains("only on 1 and 3");
  }

  /// Node 2 was never rolled back, and node 1, which was, is down when node 3 returns.
  @Test
  void a_member_that_has_continued_with_an_older_copy_overwrites_no_other() throws IOException {
    startAll();
    LiveMembersTest.await(() ->
        running.values().stream()
            .allMatch(each -> each.node.clusterVersion().equals(ClusterVersion.LATEST)));
    put(2, "a");
    stop(2);
    put(1, "b");
    copy(directory(1), folder.resolve("copy"));
    put(3, "only on 1 and 3");
    put(3, "the log of 3 remembers the mark of 1");
    stop(3);
    stop(1);
    Files.move(directory(1), folder.resolve("newer"));
    Files.move(folder.resolve("copy"), directory(1));
    start(1, 1, 2, 3);
    start(2, 1, 2, 3);
    put(2, "only on 1 and 2");
    stop(1);

    start(3, 1, 2, 3);
    assertThat(failure(2)).hasMessageContaining("older copy");
    assertThat(running.get(3).node.failure()).isNotDone();
    stop(3);
    recover(3);
    start(3, 3);
    assertThat(read(3)).contains("only on 1 and 3");
  }

  @Test
  void a_new_node_that_is_its_own_founder_does_not_stop_the_others() {
    start(1, 1, 2, 3);
    start(2, 1, 2, 3);
    put(1, "a");
    start(3, 3);
    put(3, "b");
    stop(1);
    start(1, 1, 2, 3);
    assertThat(running.get(1).node.failure()).failsWithin(Duration.ofMillis(500));
    put(1, "c");
  }

  @Test
  void a_recovered_copy_at_another_address_does_not_stop_the_cluster() throws IOException {
    startAll();
    put(3, "a");
    stop(3);
    recover(3);
    places.remove(3);
    start(3, 1, 2, 3);
    put(3, "drill");
    assertThat(running.get(1).node.failure()).failsWithin(Duration.ofMillis(500));
    put(1, "b");
  }

  /// The old members remember a later mark of it.
  @Test
  void an_older_copy_can_be_the_survivor() throws IOException {
    startAll();
    put(1, "a");
    stop(1);
    copy(directory(1), folder.resolve("copy"));
    start(1, 1, 2, 3);
    put(1, "b");
    stop(1);
    Files.move(directory(1), folder.resolve("newer"));
    Files.move(folder.resolve("copy"), directory(1));
    recover(1);
    start(1, 1, 2, 3);
    assertThat(failure(2).isSuperseded()).isTrue();
    assertThat(read(1)).containsExactly("a", "d");
  }

  @Test
  void a_founder_that_returns_empty_to_its_grown_cluster_stops_for_good() throws Exception {
    start(1, 1);
    put(1, "a");
    LiveNode second = LiveNode.open(settings(2, 1, 2));
    running.put(2, new Running(second, second.join(GROUP, new Notes())));
    second.start();
    running.get(1).node.addNode(new NodeId(2), place(2).getFirst(), Duration.ofSeconds(30));
    put(2, "b");
    loseDisk(1);

    start(1, 1);
    assertThat(failure(1)).hasMessageContaining("second cluster");
    assertThat(second.failure()).isNotDone();
    stop(1);
    stop(2);
    assertThatThrownBy(() -> start(1, 1)).hasMessageContaining("second-cluster.txt");
    Files.delete(directory(1).resolve("second-cluster.txt"));
    start(1, 1);
    put(1, "c");
  }

  @Test
  void a_majority_of_founders_without_data_stops_when_it_meets_the_rest() throws IOException {
    startAll();
    for (int id : new int[] {1, 2, 3, 1, 2, 3}) {
      put(id, "a");
    }
    stop(3);
    loseDisk(1);
    loseDisk(2);

    startAll();
    assertThat(List.of(failure(1), failure(2))).allMatch(LineageException::isSecondCluster);
    assertThat(running.get(3).node.failure()).isNotDone();
  }

  @Test
  void a_node_is_founded_once_and_reopened_only_with_its_data() {
    assertThatThrownBy(() -> LiveNode.reopen(settings(1, 1))).hasMessageContaining("holds no data");
    assertThat(directory(1)).doesNotExist();
    LiveNode.found(settings(1, 1)).close();
    assertThatThrownBy(() -> LiveNode.found(settings(1, 1))).hasMessageContaining("founded once");
    LiveNode.reopen(settings(1, 1)).close();
  }

  private void loseDisk(int id) throws IOException {
    stop(id);
    Files.move(directory(id), folder.resolve("lost" + id));
  }

  private void recover(int id) throws IOException {
    try (StoppedNode survivor = StoppedNode.open(directory(id))) {
      survivor.makeOnlyMember(Map.of(), new TreeMap<>());
    }
  }

  @Test
  void restarts_in_any_order_look_like_no_copy() {
    startAll();
    for (int id : new int[] {1, 2, 2, 3, 1}) {
      stop(id);
      start(id, 1, 2, 3);
      put(id, "a");
    }
    assertThat(running.values()).allSatisfy(each -> assertThat(each.node.failure()).isNotDone());
  }

  @Test
  void the_majority_from_before_a_recovery_stops_for_good() throws IOException {
    startAll();
    put(2, "a");
    put(3, "b");
    put(1, "c");
    stop(1);
    put(2, "only in the old cluster");
    recover(1);
    start(1, 1, 2, 3);
    assertThat(failure(2).isSuperseded()).isTrue();
    assertThat(failure(3).isSuperseded()).isTrue();
    put(1, "d");
    assertThat(read(1)).endsWith("c", "d");

    stop(1);
    stop(2);
    assertThatThrownBy(() -> start(2, 1, 2, 3)).isInstanceOf(LineageException.class);
  }

  /// Otherwise it could meet a peer before the program has said which peers to refuse.
  @Test
  void a_node_dials_nobody_before_its_start() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      places.put(2, List.of(new HostPort("127.0.0.1", peer.getLocalPort())));
      try (LiveNode node = LiveNode.open(settings(1, 1, 2))) {
        var _ = node.host(GROUP, new Notes());
        node.locate(new NodeId(2), place(2));

        peer.setSoTimeout(1000);
        assertThatThrownBy(peer::accept).isInstanceOf(SocketTimeoutException.class);

        node.start();
        peer.setSoTimeout(30_000);
        peer.accept().close();
      }
    }
  }

  private void startAll() {
    for (int id = 1; id <= 3; id++) {
      start(id, 1, 2, 3);
    }
  }

  private Path directory(int id) {
    return folder.resolve("node" + id);
  }

  private List<HostPort> place(int id) {
    return places.computeIfAbsent(id, _ -> List.of(LiveMembersTest.freePort()));
  }

  private LiveNode.Settings settings(int id, int... founders) {
    Map<NodeId, List<HostPort>> members = new TreeMap<>();
    Arrays.stream(founders).forEach(each -> members.put(new NodeId(each), place(each)));
    return new LiveNode.Settings(
        directory(id), 7, new NodeId(id), members, place(id), Tls.none(), OPTIONS);
  }

  private void start(int id, int... founders) {
    LiveNode node = LiveNode.open(settings(id, founders));
    running.put(id, new Running(node, node.host(GROUP, new Notes())));
    node.start();
  }

  private void stop(int id) {
    running.remove(id).node.close();
  }

  private LineageException failure(int id) {
    return (LineageException) running.get(id).node.failure().join();
  }

  private void put(int id, String text) {
    LiveMembersTest.await(
        () -> running.get(id).group.submit(Bytes.utf8(text)).join() instanceof Outcome.Done);
  }

  private List<String> read(int id) {
    put(id, "d");
    var read = running.get(id).group.query(Consistency.SERIALIZABLE, Notes::texts).join();
    return ((Outcome.Done<List<String>>) read).result().stream().distinct().toList();
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file :
          files.filter(each -> each.toString().matches(".*([.]wal|manifest)")).toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }
}
