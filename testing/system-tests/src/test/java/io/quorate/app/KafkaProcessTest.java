package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker of Kafka 3.9 in ZooKeeper mode keeps its metadata in a cluster of this program. Needs
/// Maven Central.
@CampaignTest
@Timeout(900)
class KafkaProcessTest {
  private static final String VERSION = "3.9.1";

  @TempDir private Path folder;
  private MavenProgram kafka;
  private final List<Integer> ports = LocalCluster.freePorts(4);
  private final int port = ports.getLast();

  @BeforeEach
  void download() throws Exception {
    kafka =
        MavenProgram.of(
            Files.createDirectory(folder.resolve("kafka")),
            List.of(
                "org.apache.kafka:kafka_2.13:" + VERSION,
                "org.apache.kafka:kafka-tools:" + VERSION));
  }

  /// The broker keeps its session. So it stays the controller, whose writes check the version of a
  /// znode.
  @Test
  void a_broker_continues_when_its_zookeeper_is_stopped_and_imported() throws Exception {
    Path data = folder.resolve("zookeeper");
    Process zooKeeper =
        kafka.start(
            "zookeeper",
            "org.apache.zookeeper.server.ZooKeeperServerMain",
            "" + ports.getFirst(),
            data.toString());
    Process broker = startBroker(ports.subList(0, 1));
    List<String> listen =
        List.of("--log-format=console", "--zookeeper-listen=127.0.0.1:" + ports.getFirst());
    try (LocalCluster cluster =
        new LocalCluster(
            Files.createDirectory(folder.resolve("cluster")), 1, Quorate.server(), listen)) {
      createTopic("topic");
      send("topic", "before");
      String controller = controller();

      zooKeeper.destroyForcibly().waitFor();
      importInto(cluster.nodes().getFirst(), data);
      cluster.start();

      createTopic("later");
      send("topic", "after");
      assertThat(receive("topic", 2)).containsExactly("before", "after");
      assertThat(controller()).isEqualTo(controller);
    } finally {
      zooKeeper.destroyForcibly();
      assertThat(broker.destroyForcibly().waitFor(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  private void importInto(ServerProcess server, Path data)
      throws IOException, InterruptedException {
    List<String> command = Quorate.java(Main.class.getName());
    command.addAll(List.of("restore", "--from-zookeeper=" + data));
    List<String> flags = server.flags();
    for (String flag :
        List.of("--name", "--data-dir", "--initial-cluster", "--initial-advertise-peer-urls")) {
      command.addAll(List.of(flag, flags.get(flags.indexOf(flag) + 1)));
    }
    Child.of(command).runChecked();
  }

  /// The stat of the controller's ephemeral znode.
  private String controller() throws Exception {
    ZooKeeper client = new ZooKeeper("127.0.0.1:" + ports.getFirst(), 30_000, _ -> {});
    try {
      return client.exists("/kafka/controller", false).toString();
    } finally {
      client.close();
    }
  }

  @Test
  void a_broker_continues_while_each_member_is_restarted() throws Exception {
    try (LocalCluster cluster = ZooKeeperCluster.start(folder, ports.subList(0, 3))) {
      Process broker = startBroker(ports.subList(0, 3));
      try {
        List<String> sent = new ArrayList<>(List.of("first"));
        createTopic("topic");
        send("topic", "first");
        assertThat(receive("topic", 1)).isEqualTo(sent);
        for (ServerProcess member : List.copyOf(cluster.nodes())) {
          member.kill();
          String name = member.name();
          createTopic("while-" + name + "-is-down");
          send("topic", name);
          sent.add(name);
          member.start();
          cluster.awaitReady(member);
        }
        assertThat(receive("topic", sent.size())).isEqualTo(sent);
        assertThat(broker.isAlive()).isTrue();
      } finally {
        broker.destroy();
        assertThat(broker.waitFor(1, TimeUnit.MINUTES)).isTrue();
      }
    }
  }

  private Process startBroker(List<Integer> zooKeeper) throws IOException {
    Path settings = folder.resolve("server.properties");
    Files.writeString(
        settings,
        """
        broker.id=1
        listeners=PLAINTEXT://127.0.0.1:%d
        zookeeper.connect=%s/kafka
        log.dirs=%s
        zookeeper.session.timeout.ms=60000
        offsets.topic.replication.factor=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(port, ZooKeeperCluster.addresses(zooKeeper), folder.resolve("data")));
    return kafka.start("broker", "kafka.Kafka", settings.toString());
  }

  private void createTopic(String topic) throws IOException, InterruptedException {
    run(
        "",
        "org.apache.kafka.tools.TopicCommand",
        "--create",
        "--topic",
        topic,
        "--partitions",
        "1",
        "--replication-factor",
        "1");
  }

  private void send(String topic, String text) throws IOException, InterruptedException {
    run(text + "\n", "kafka.tools.ConsoleProducer", "--topic", topic);
  }

  private List<String> receive(String topic, int count) throws IOException, InterruptedException {
    return run(
            "",
            "org.apache.kafka.tools.consumer.ConsoleConsumer",
            "--topic",
            topic,
            "--from-beginning",
            "--max-messages",
            "" + count)
        .lines()
        .limit(count)
        .toList();
  }

  /// Runs one of Kafka's own commands, and returns what it prints.
  private String run(String input, String main, String... arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", "127.0.0.1:" + port));
    all.addAll(List.of(arguments));
    Process process = kafka.start("command", main, all.toArray(String[]::new));
    try (var to = process.outputWriter()) {
      to.write(input);
    }
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as(main).isTrue();
    assertThat(process.exitValue()).as(kafka.errors("command")).isZero();
    return kafka.output("command");
  }
}
