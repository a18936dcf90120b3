package io.quorate.app;

import io.quorate.bytes.Bytes;
import io.quorate.cli.OutputFailedException;
import io.quorate.cli.Subcommand;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Found;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.RecordedClients;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate demo`: writes to a cluster of real processes whose leader crashes, and then runs the
/// [RestoreDemo].
@Command(
    name = "demo",
    header = "Shows a failover, and one tenant's restore to a time.",
    description = {
      "",
      "Starts three nodes on free ports of this machine and writes through all of them. Kills the"
          + " leader with SIGKILL, writes again, and restarts it. Then checks that each node has"
          + " all acknowledged writes.",
      "",
      "After that, one of two tenants deletes its keys and is restored to the time before, from a"
          + " continuous backup. The demo takes about twenty seconds, and deletes its data."
    })
final class DemoCommand extends Subcommand {
  private static final int WRITES = 200;
  private static final Bytes PREFIX = Bytes.utf8("demo/");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Option(names = "--keep", description = "Keep the cluster running until Ctrl-C.")
  private boolean keep;

  @Option(
      names = "--zookeeper",
      description = "Also serve ZooKeeper's clients, and print where they can connect.")
  private boolean zooKeeper;

  private final Map<Endpoint, EtcdClient> clients = new HashMap<>();
  private final Map<String, String> acknowledged = new TreeMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("quorate-demo-");
    LocalCluster cluster =
        new LocalCluster(folder, 3, Quorate.server(), List.of("--log-format=console"));
    String connectString = zooKeeper ? serveZooKeeper(cluster) : "";
    Thread onInterrupt = Thread.ofPlatform().unstarted(cluster::close);
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    boolean held = false;
    try {
      show(cluster, folder, connectString);
      say("");
      say("No acknowledged write was lost.");
      say("");
      new RestoreDemo(
              client(cluster.leader()),
              cluster.endpoints(),
              folder,
              (name, text) -> step(name, "%s", text))
          .run();
      held = true;
      say("");
      say("One tenant went back in time, and the other one kept its writes.");
      if (keep) {
        say("The cluster runs until Ctrl-C. Its data and logs are in %s. Try:", folder);
        say("  quorate get --prefix demo/ --endpoints %s", cluster.endpoints());
        if (!connectString.isEmpty()) {
          say("  zkCli.sh -server %s", connectString);
        }
        new CountDownLatch(1).await();
      }
      return 0;
    } catch (OutputFailedException e) {
      held = true; // nothing is wrong with the data
      throw e;
    } catch (RuntimeException e) {
      cluster
          .nodes()
          .forEach(node -> {
            say("--- last lines of %s", node.log());
            node.lastLogLines().lines().forEach(out()::println);
          });
      throw e;
    } finally {
      clients.values().forEach(EtcdClient::close);
      cluster.close();
      if (held) {
        LocalCluster.delete(folder);
      }
    }
  }

  /// Gives each node a port for ZooKeeper's clients, and returns the addresses as they take them.
  private static String serveZooKeeper(LocalCluster cluster) {
    List<String> addresses = new ArrayList<>();
    for (ServerProcess node : cluster.nodes()) {
      String address = "127.0.0.1:" + LocalCluster.freePorts(1).get(0);
      var _ = cluster.withFlags(node, "--zookeeper-listen=" + address);
      addresses.add(address);
    }
    return String.join(",", addresses);
  }

  private void show(LocalCluster cluster, Path folder, String connectString) {
    step("start", "node1, node2 and node3; data in %s", folder);
    long startNanos = System.nanoTime();
    cluster.start();
    ServerProcess leader = cluster.leader();
    step("ready", "after %d ms at %s", millisSince(startNanos), cluster.endpoints());
    step("", "%s is the leader", leader.name());
    if (!connectString.isEmpty()) {
      step("", "ZooKeeper's clients can connect to %s", connectString);
    }

    RecordedClients readers = RecordedClients.start(cluster.nodes(), "registers/");
    try (readers) {
      killTheLeader(cluster, leader);
    }
    readers.requireLinearizable();
    step("check", "the %d concurrent reads and writes are linearizable", readers.answers());
  }

  private void killTheLeader(LocalCluster cluster, ServerProcess leader) {
    write(cluster.nodes(), 0);
    step("write", "%d keys through all three nodes: all acknowledged", acknowledged.size());

    step("kill", "%s, the leader, with SIGKILL", leader.name());
    long killNanos = System.nanoTime();
    leader.kill();
    List<ServerProcess> survivors = cluster.others(leader);
    writeUntilAcknowledged(survivors.getFirst());
    step("", "the next write was acknowledged after %d ms", millisSince(killNanos));
    step("", "%s is the new leader", cluster.leader().name());
    write(survivors, WRITES);
    step("write", "through the other two nodes: %d keys in total", acknowledged.size());

    step("start", "%s again", leader.name());
    leader.start();
    cluster.awaitReady(leader);
    long revision = client(survivors.getFirst()).status().revision();
    for (ServerProcess node : cluster.nodes()) {
      LocalCluster.await(
          node.name() + " to catch up",
          () -> LocalCluster.status(node).filter(status -> status.revision() >= revision));
      verify(node, ReadLevel.SERIALIZABLE);
      verify(node, ReadLevel.LINEARIZABLE);
      step("check", "%s has all %d acknowledged keys", node.name(), acknowledged.size());
    }
  }

  private void write(List<ServerProcess> nodes, int from) {
    for (int i = 0; i < WRITES; i++) {
      ServerProcess node = nodes.get(i % nodes.size());
      if (!put(node, "key%04d".formatted(from + i))) {
        throw new CheckFailedException(node.name() + " did not acknowledge a write");
      }
    }
  }

  /// Ignores writes without an acknowledgement, since their outcome is unknown.
  private void writeUntilAcknowledged(ServerProcess node) {
    for (int attempt = 0; !put(node, "after-the-crash-" + attempt); attempt++) {
      LocalCluster.pause();
    }
  }

  private boolean put(ServerProcess node, String key) {
    String value = "value of " + key;
    return switch (client(node).put(Bytes.utf8("demo/" + key), Bytes.utf8(value))) {
      case Outcome.Done<Written> _ -> {
        acknowledged.put("demo/" + key, value);
        yield true;
      }
      case Outcome.Failed<Written> _, Outcome.Unknown<Written> _ -> false;
    };
  }

  private void verify(ServerProcess node, ReadLevel level) {
    Map<String, String> found = new TreeMap<>();
    Found all = client(node).getPrefix(PREFIX, level);
    for (KeyValue kv : all.keyValues()) {
      found.put(kv.key().toUtf8(), kv.value().toUtf8());
    }
    acknowledged.forEach((key, value) -> {
      if (!value.equals(found.get(key))) {
        throw new CheckFailedException(
            "%s has lost the acknowledged write of %s".formatted(node.name(), key));
      }
    });
  }

  private EtcdClient client(ServerProcess node) {
    return clients.computeIfAbsent(node.endpoint(), endpoint -> EtcdClient.of(endpoint, TIMEOUT));
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  private void step(String step, String format, Object... values) {
    say("  %-6s %s", step, format.formatted(values));
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  private void say(String format, Object... values) {
    out().println(format.formatted(values));
  }
}
