package io.quorate.examples;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Operates an embedded cluster of [Claims]: replaces its node with another one, backs it up, and
/// restores it as a new cluster. All nodes run in this JVM.
public final class ClaimsOperations {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private ClaimsOperations() {}

  public static void main(String[] arguments)
      throws IOException, InterruptedException, TimeoutException {
    run(Files.createTempDirectory("claims-"), "localhost:7001", "localhost:7002", System.out);
  }

  static void run(Path folder, String first, String second, PrintStream out)
      throws IOException, InterruptedException, TimeoutException {
    Path backup = folder.resolve("claims.backup");
    try (LiveNode founder = LiveNode.found(LiveNode.Settings.of(folder.resolve("1"), 1, first))) {
      Group<Claims, String> claims = founder.host(1, new Claims());
      founder.start();
      claims.submit(Bytes.utf8("berlin ada")).join().orElseThrow();
      replace(founder, folder.resolve("2"), first, second, backup);
    }
    out.println(restore(folder.resolve("restored"), first, backup));
  }

  private static void replace(
      LiveNode member, Path directory, String first, String second, Path backup)
      throws IOException, InterruptedException, TimeoutException {
    Map<Integer, String> known = Map.of(1, first, 2, second);
    try (LiveNode node = LiveNode.open(LiveNode.Settings.of(directory, 2, known))) {
      node.join(1, new Claims());
      node.start();
      member.addNode(new NodeId(2), HostPort.parse(second), TIMEOUT);

      node.removeNode(new NodeId(1), TIMEOUT);

      node.backUp(1, backup);
    }
  }

  private static String restore(Path directory, String address, Path backup) throws IOException {
    LiveNode.Settings settings = LiveNode.Settings.of(directory, 1, address).withCluster(2);
    LiveNode.restore(settings, List.of(backup));
    try (LiveNode node = LiveNode.reopen(settings)) {
      Group<Claims, String> claims = node.host(1, new Claims());
      node.start();
      return "berlin belongs to " + claims.submit(Bytes.utf8("berlin bob")).join().orElseThrow();
    }
  }
}
