package io.quorate.examples.boxwood;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdException;
import io.quorate.testkit.QuorateNode;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SlowTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class BLinkTreeTest {
  private static final int CLIENTS = 3;
  private static final int PUTS_PER_PHASE = 25;

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start(3);

  private final SortedMap<Bytes, Bytes> acknowledged = new ConcurrentSkipListMap<>();
  private final Semaphore puts = new Semaphore(0);
  private final AtomicBoolean stop = new AtomicBoolean();

  @AfterEach
  void reset() {
    SERVER.reset();
  }

  private static BLinkTree open() throws InterruptedException {
    return BLinkTree.open(SERVER.endpoints(), Duration.ofSeconds(20));
  }

  @Test
  void a_reader_finds_a_key_that_has_moved_to_the_right_since_it_read_the_parent() {
    Bytes low = Bytes.utf8("a");
    Bytes high = Bytes.utf8("b");
    Node parent = new Node(1, Node.EMPTY.entries(), Optional.empty()).with(Bytes.EMPTY, low);
    Node.Halves leaves = Node.EMPTY.with(low, low).with(high, high).split(high);
    Map<Bytes, Node> nodes =
        Map.of(BLinkTree.ROOT, parent, low, leaves.left(), high, leaves.right());
    assertThat(BLinkTree.find(nodes::get, BLinkTree.ROOT, 0, low).id()).isEqualTo(low);
    assertThat(BLinkTree.find(nodes::get, BLinkTree.ROOT, 0, high).id()).isEqualTo(high);
  }

  @Test
  void a_scan_returns_all_older_entries_once_although_leaves_are_split() throws Exception {
    try (BLinkTree tree = open()) {
      List<Bytes> older = IntStream.range(0, 20).mapToObj(i -> key(10 * i)).toList();
      older.forEach(key -> tree.put(key, key));
      Iterator<Bytes> scan = tree.scan(key(10)).map(Map.Entry::getKey).iterator();
      List<Bytes> seen = new ArrayList<>(List.of(scan.next()));
      IntStream.range(0, 20).mapToObj(i -> key(10 * i + 5)).forEach(key -> tree.put(key, key));
      scan.forEachRemaining(seen::add);
      assertThat(seen)
          .isSorted()
          .doesNotHaveDuplicates()
          .startsWith(key(10))
          .containsAll(older.subList(1, 20));
    }
  }

  @Test
  void the_demo_sets_reads_and_lists_entries() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    try (BLinkTree tree = open()) {
      BoxwoodDemo.run(tree, List.of("tea", "4"), out);
      BoxwoodDemo.run(tree, List.of("cups", "2"), out);
      BoxwoodDemo.run(tree, List.of("tea"), out);
      BoxwoodDemo.run(tree, List.of("milk"), out);
      BoxwoodDemo.run(tree, List.of(), out);
    }
    assertThat(bytes.toString(StandardCharsets.UTF_8).lines())
        .containsExactly("4", "no such key", "cups 2", "tea 4");
  }

  @SlowTest
  @Test
  void no_acknowledged_entry_is_lost_while_servers_are_killed() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> clients = new ArrayList<>();
      try {
        for (int client = 0; client < CLIENTS; client++) {
          BLinkTree tree = open();
          int first = client;
          clients.add(threads.submit(() -> putMany(tree, first)));
        }
        // All clients use the first node, and when it is killed, the second one.
        for (QuorateNode node : SERVER.nodes().subList(0, 2)) {
          puts.acquire(PUTS_PER_PHASE);
          node.kill();
          puts.acquire(PUTS_PER_PHASE);
          node.start();
        }
      } finally {
        stop.set(true);
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
    try (BLinkTree tree = open()) {
      assertThat(tree.scan(Bytes.EMPTY)).containsExactlyElementsOf(acknowledged.entrySet());
      // A scan uses only the links between leaves, these reads also those from parents.
      acknowledged.entrySet().stream()
          .filter(entry -> entry.getKey().toUtf8().endsWith("0"))
          .forEach(entry -> assertThat(tree.get(entry.getKey())).contains(entry.getValue()));
    }
  }

  /// Puts entries until the test stops it.
  private void putMany(BLinkTree tree, int first) {
    try (tree) {
      for (int i = first; !stop.get(); i += CLIENTS) {
        // Consecutive numbers are far apart, so that all leaves grow.
        Bytes key = key(i * 7919 % 10_000);
        Bytes value = Bytes.utf8("value " + i);
        putUntilAcknowledged(tree, key, value);
        acknowledged.put(key, value);
        puts.release();
      }
    }
  }

  /// Nobody else writes the key, so a put with an unknown outcome can be repeated.
  private static void putUntilAcknowledged(BLinkTree tree, Bytes key, Bytes value) {
    while (true) {
      try {
        tree.put(key, value);
        return;
      } catch (EtcdException e) {
        // Its server was killed.
      }
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("%04d".formatted(number));
  }
}
