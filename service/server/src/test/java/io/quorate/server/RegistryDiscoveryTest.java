package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerFlags;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.start.discovery.FirstMembers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Servers find each other by keys in another cluster, which runs in this JVM.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistryDiscoveryTest {
  private Path folder;
  private TestServer registry;
  private EtcdClient client;

  @BeforeAll
  void start(@TempDir Path folder) {
    this.folder = folder;
    registry = TestServer.alone(folder.resolve("registry"), TestServer.TIGHT);
    client = EtcdClient.of(new Endpoint("127.0.0.1", registry.port()), Duration.ofSeconds(10));
  }

  @AfterAll
  void stop() {
    client.close();
    registry.close();
  }

  private void put(String key, String value) {
    assertThat(client.put(Bytes.utf8("/_etcd/registry/" + key), Bytes.utf8(value)))
        .isInstanceOf(Outcome.Done.class);
  }

  private List<String> arguments(String token, String name, int port) {
    return List.of(
        "--name=" + name,
        "--data-dir=" + folder.resolve(token + port),
        "--initial-advertise-peer-urls=http://127.0.0.1:" + port,
        "--discovery-endpoints=127.0.0.1:" + registry.port(),
        "--discovery-token=" + token);
  }

  private ServerFlags flags(String token, String name, int port) {
    return ((Invocation.Serve) FlagParser.parse(arguments(token, name, port), Map.of())).flags();
  }

  private ServerFlags find(String token, String name, int port) {
    ServerFlags flags = flags(token, name, port);
    return FirstMembers.find(flags, ServerOptions.from(flags), false);
  }

  @Test
  void servers_wait_for_each_other_and_found_the_same_cluster() {
    put("orders/_config/size", "2");
    CompletableFuture<ServerFlags> first =
        CompletableFuture.supplyAsync(() -> find("orders", "a", 1));
    ServerFlags second = find("orders", "b", 2);
    assertThat(second.text(EtcdFlag.INITIAL_CLUSTER).split(","))
        .containsExactlyInAnyOrder("a=http://127.0.0.1:1", "b=http://127.0.0.1:2");
    ServerOptions options = ServerOptions.from(second);
    options.requireFounder();
    assertThat(options.cluster().token()).isEqualTo("orders");
    assertThat(ServerOptions.from(first.join()).ids()).isEqualTo(options.ids());

    assertThat(find("orders", "a", 1).text(EtcdFlag.INITIAL_CLUSTER))
        .as("a server may ask again")
        .isEqualTo(second.text(EtcdFlag.INITIAL_CLUSTER));
    assertThatThrownBy(() -> find("orders", "c", 3))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining(
            "2 other servers have registered below /_etcd/registry/orders/members/")
        .hasMessageContaining("etcdctl member add");
  }

  @Test
  void a_server_with_data_uses_what_it_found_before() {
    put("stock/_config/size", "1");
    ServerFlags found = find("stock", "a", 1);
    ServerFlags flags = flags("stock", "a", 1);
    client.deletePrefix(Bytes.utf8("/_etcd/registry/stock"));
    assertThat(
            FirstMembers.find(flags, ServerOptions.from(flags), true)
                .text(EtcdFlag.INITIAL_CLUSTER))
        .isEqualTo(found.text(EtcdFlag.INITIAL_CLUSTER));
  }

  @Test
  void missing_and_wrong_keys_are_named() {
    assertThatThrownBy(() -> find("none", "a", 1))
        .isInstanceOf(FlagException.class)
        .hasMessage(
            "the discovery service has no key /_etcd/registry/none/_config/size: set it to the number of first members, as with 'etcdctl --endpoints=127.0.0.1:%d put /_etcd/registry/none/_config/size 3'"
                .formatted(registry.port()));
    put("bad/_config/size", "three");
    assertThatThrownBy(() -> find("bad", "a", 1))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining(
            "/_etcd/registry/bad/_config/size of the discovery service is \"three\"");
    put("twins/_config/size", "2");
    put("twins/members/1", "a=http://127.0.0.1:9");
    assertThatThrownBy(() -> find("twins", "a", 1))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("two servers have registered with the name a")
        .hasMessageContaining("/_etcd/registry/twins/members/1");
  }

  @Test
  void the_command_asks_before_it_starts_a_server() {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    assertThat(
            ServerCommandLine.run(
                arguments("none", "a", 1), Map.of(), _ -> {}, System.out, new PrintStream(err)))
        .isEqualTo(64);
    assertThat(err.toString(UTF_8))
        .startsWith("quorate server: the discovery service has no key /_etcd/registry/none/");
  }
}
