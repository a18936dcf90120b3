package io.quorate.examples.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.testsupport.SystemTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A file system whose leading master and one chunk server are killed while clients write.
@SystemTest
class NamespaceProcessTest {
  @TempDir private Path folder;

  @Test
  void no_acknowledged_file_is_lost_and_an_ended_lease_is_worth_nothing() throws Exception {
    try (LocalCluster cluster = new LocalCluster(folder, freePorts(9));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Masters masters = new Masters(cluster.masters());
      FileClient files = new FileClient(cluster.masters());
      files.makeDirectory("/orders");
      Chunk late = Http.retry(() -> unlessLeased(() -> beginLedger(files)));

      Map<String, String> acknowledged = new ConcurrentSkipListMap<>();
      AtomicBoolean enough = new AtomicBoolean();
      Future<?> writer = threads.submit(() -> write(cluster.masters(), "a", acknowledged, enough));
      Future<?> other = threads.submit(() -> write(cluster.masters(), "b", acknowledged, enough));
      await(() -> acknowledged.size() >= 10);
      cluster.master(masters.leader() - 1).destroyForcibly().waitFor();
      cluster.chunkServer(0).destroyForcibly().waitFor();
      int before = acknowledged.size();
      await(() -> acknowledged.size() >= before + 10);

      try (Appender next = Http.retry(() -> unlessLeased(() -> files.open("/ledger")))) {
        next.append(Bytes.utf8("second"));
      }
      assertThatThrownBy(() -> masters.execute(new Command.Append(late)))
          .hasMessage("the lease has ended");
      assertThat(read(files, "/ledger")).isEqualTo("first second");

      enough.set(true);
      writer.get();
      other.get();
      await(() -> allHaveTwoCopies(masters, acknowledged));
      assertThat(files.list("/orders")).containsAll(acknowledged.keySet());
      for (Map.Entry<String, String> file : acknowledged.entrySet()) {
        assertThat(read(files, file.getKey())).isEqualTo(file.getValue());
      }
    }
  }

  private static void write(
      List<HostPort> masters, String name, Map<String, String> acknowledged, AtomicBoolean enough) {
    FileClient files = new FileClient(masters);
    for (int i = 0; !enough.get(); i++) {
      String path = "/orders/%s%d".formatted(name, i);
      try {
        Appender file = files.open(path);
        file.append(Bytes.utf8("content of " + path));
        acknowledged.put(path, "content of " + path);
        file.close();
      } catch (IOException _) {
        // not acknowledged: on a slow machine the lease may have ended
      }
    }
  }

  /// Appends to the ledger, and stores another chunk that is not appended. Then the writer does
  /// nothing more, and does not close the ledger.
  private static Chunk beginLedger(FileClient files) throws IOException {
    Appender abandoned = files.open("/ledger");
    Chunk late = abandoned.store(Bytes.utf8("late "));
    abandoned.append(Bytes.utf8("first "));
    return late;
  }

  /// A refusal because of a lease is worth another attempt.
  private static <T> T unlessLeased(Http.Attempt<T> attempt) throws IOException {
    try {
      return attempt.run();
    } catch (Http.RefusedException e) {
      throw new IOException(e);
    }
  }

  private static boolean allHaveTwoCopies(Masters masters, Map<String, String> files)
      throws IOException {
    for (String path : files.keySet()) {
      String chunk = masters.describe(path).get(1);
      if (chunk.split(" ", -1).length < 1 + Namespace.COPIES) {
        return false;
      }
    }
    return true;
  }

  private static String read(FileClient files, String path) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    files.read(path, content);
    return content.toString(UTF_8);
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private static void await(Condition condition) throws IOException {
    Http.retry(() -> {
      if (!condition.holds()) {
        throw new IOException("not in time");
      }
      return true;
    });
  }

  private static List<Integer> freePorts(int count) throws IOException {
    if (count == 0) {
      return List.of();
    }
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = new ArrayList<>(freePorts(count - 1));
      ports.add(socket.getLocalPort());
      return ports;
    }
  }
}
