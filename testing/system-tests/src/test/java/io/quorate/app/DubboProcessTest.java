package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Services of Dubbo 3.3 find each other in a cluster of this program, through Dubbo's registry for
/// ZooKeeper. Needs Maven Central.
@CampaignTest
@Timeout(900)
class DubboProcessTest {
  private static final String VERSION = "3.3.5";

  @TempDir private Path folder;

  @Test
  void a_consumer_finds_the_provider_after_each_member_was_killed() throws Exception {
    MavenProgram dubbo =
        MavenProgram.of(
            Files.createDirectory(folder.resolve("dubbo")),
            List.of(
                "org.apache.dubbo:dubbo:" + VERSION,
                "org.apache.dubbo:dubbo-zookeeper-curator5-spring-boot-starter:" + VERSION,
                "com.alibaba.fastjson2:fastjson2:2.0.57",
                "com.alibaba:fastjson:1.2.83",
                "com.google.code.gson:gson:2.13.1",
                "com.fasterxml.jackson.datatype:jackson-datatype-jsr310:2.18.2"));
    dubbo.compile(source());
    List<Integer> ports = LocalCluster.freePorts(4);
    String registry =
        "zookeeper://127.0.0.1:%d?backup=%s"
            .formatted(ports.getFirst(), ZooKeeperCluster.addresses(ports.subList(1, 3)));
    try (LocalCluster cluster = ZooKeeperCluster.start(folder, ports.subList(0, 3))) {
      Process provider = dubbo.start("provider", "DubboProgram", registry, "" + ports.getLast());
      try {
        var _ =
            LocalCluster.await(
                "the provider", () -> Optional.of(provider).filter(_ -> hasStarted(dubbo)));
        assertThat(greet(dubbo, registry, "first")).isEqualTo("hello first");
        for (ServerProcess member : List.copyOf(cluster.nodes())) {
          member.kill();
          assertThat(greet(dubbo, registry, member.name())).isEqualTo("hello " + member.name());
          member.start();
          cluster.awaitReady(member);
        }
      } finally {
        provider.destroy();
        assertThat(provider.waitFor(1, TimeUnit.MINUTES)).isTrue();
      }
    }
  }

  private Path source() throws IOException {
    Path source = folder.resolve("DubboProgram.java");
    try (InputStream text =
        Objects.requireNonNull(getClass().getResourceAsStream("DubboProgram.txt"))) {
      var _ = Files.copy(text, source);
    }
    return source;
  }

  private static boolean hasStarted(MavenProgram dubbo) {
    try {
      return dubbo.output("provider").lines().anyMatch("started"::equals);
    } catch (IOException _) {
      return false;
    }
  }

  /// Starts a consumer, which calls the provider.
  private static String greet(MavenProgram dubbo, String registry, String name)
      throws IOException, InterruptedException {
    Process consumer = dubbo.start("consumer", "DubboProgram", registry);
    try (var names = consumer.outputWriter()) {
      names.write(name);
    }
    assertThat(consumer.waitFor(2, TimeUnit.MINUTES)).isTrue();
    return dubbo
        .output("consumer")
        .lines()
        .filter(line -> line.startsWith("hello"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name));
  }
}
