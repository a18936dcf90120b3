package io.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.flags.Addresses;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.flags.ServerUrl;
import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the Dockerfile, the compose file and the Kubernetes manifests fit the server and
/// each other. `.ci/container` runs them.
class DeploymentTest {
  private static final Path ROOT = Checkout.ROOT;

  private final String image = read("Dockerfile");
  private final String pods = read("deploy/kubernetes/servers.yaml");

  @Test
  void the_image_starts_a_single_server() {
    assertThat(options(Map.of()).cluster().members()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void each_service_of_the_compose_file_is_a_member_of_its_cluster(String name) {
    String file = read("deploy/compose.yaml");
    String common = file.substring(0, file.indexOf("services:"));
    String service = file.substring(file.indexOf("\n  " + name + ":\n"));
    String variable = "(?m)^ +(ETCD_\\w+): (\\S+)$";
    Map<String, String> settings = settings(variable, common);
    settings.putAll(settings(variable, service.substring(0, service.indexOf("volumes:"))));
    assertIsMember(name, settings);
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate-0", "quorate-1", "quorate-2"})
  void each_pod_is_a_member_of_its_cluster(String name) {
    assertIsMember(name, Manifests.parse(pods).environment(name));
  }

  @Test
  void the_overlay_requires_certificates_of_clients_and_peers() {
    Manifests overlay = Manifests.parse(read("deploy/kubernetes-tls/servers.yaml"));
    Map<String, String> settings = overlay.environment("quorate-0");
    assertIsMember("quorate-0", settings);
    Addresses addresses = options(settings).addresses();
    assertThat(addresses.listenClients()).hasToString("[https://0.0.0.0:2379]");
    assertThat(addresses.listenPeers()).hasToString("[https://0.0.0.0:2380]");
    assertThat(settings)
        .containsEntry("ETCD_CLIENT_CERT_AUTH", "true")
        .containsEntry("ETCD_PEER_CLIENT_CERT_AUTH", "true")
        .containsEntry("ETCD_PEER_CERT_ALLOWED_HOSTNAME", "quorate-0.quorate-members");
  }

  @Test
  void the_ports_of_pods_and_image_are_those_on_which_the_server_listens() {
    Addresses addresses = options(Map.of()).addresses();
    Map<String, String> ports = settings("- name: (\\w+)\\s+containerPort: (\\d+)", pods);
    assertThat(ports)
        .containsOnly(
            Map.entry("client", port(addresses.listenClients())),
            Map.entry("peer", port(addresses.listenPeers())),
            Map.entry("metrics", port(addresses.listenMonitoring())));
    assertThat(image)
        .contains("/dev/tcp/127.0.0.1/" + ports.get("metrics"))
        .contains("EXPOSE " + String.join(" ", new TreeSet<>(ports.values())));
  }

  @Test
  void the_volume_of_pods_is_that_of_the_image_and_holds_the_data() {
    String volume = first("VOLUME (\\S+)", image);
    assertThat(pods).contains("mountPath: " + volume + "\n");
    assertThat(options(Map.of()).dataFolder()).hasParentRaw(Path.of(volume));
    assertThat(first("fsGroup: (\\d+)", pods)).isEqualTo(first("USER \\d+:(\\d+)", image));
  }

  @Test
  void servers_get_the_memory_limit_of_their_container() {
    assertThat(pods)
        .containsPattern(
            "- name: QUORATE_MEMORY\\s+valueFrom:\\s+resourceFieldRef:\\s+resource: limits.memory\n")
        .containsPattern("limits:\\s+memory: ");
    String compose = read("deploy/compose.yaml");
    assertThat(compose)
        .contains("QUORATE_MEMORY: *" + first("mem_limit: &(\\w+) ", compose) + "\n");
  }

  @Test
  void a_job_saves_the_whole_cluster_to_its_volume() {
    String job = read("deploy/kubernetes/backup.yaml");
    assertThat(read("deploy/kubernetes/kustomization.yaml")).contains("- backup.yaml");
    assertThat(job).contains("mountPath: " + first("quorate backup \"(/\\w+)/", job) + "\n");
    assertThat(read("deploy/kubernetes/services.yaml"))
        .contains("name: " + first("value: http://(\\w+):", job) + "\n");
    assertThat(first("fsGroup: (\\d+)", job)).isEqualTo(first("USER \\d+:(\\d+)", image));
  }

  @Test
  void the_chart_has_the_version_of_the_build() {
    String version = first("(?m)^  <version>(.*)</version>", read("pom.xml"));
    assertThat(read("deploy/helm/quorate/Chart.yaml").lines())
        .contains("version: " + version, "appVersion: " + version);
  }

  @Test
  void the_runtime_of_the_image_has_all_modules_that_the_server_requires() throws IOException {
    Set<String> required = new TreeSet<>();
    for (String module :
        List.of(
            "core/net",
            "core/wal",
            "core/kv",
            "core/runtime",
            "libraries/client",
            "service/flags",
            "service/grpc",
            "service/server",
            "service/zookeeper",
            "tools/cli",
            "tools/verify",
            "app")) {
      Pattern pattern = Pattern.compile("requires (?:transitive )?((?:java|jdk)\\.[\\w.]+);");
      Path descriptor = ROOT.resolve(module, "src/main/java/module-info.java");
      pattern
          .matcher(Files.readString(descriptor))
          .results()
          .forEach(r -> required.add(r.group(1)));
    }
    assertThat(first("--add-modules \\\\\\s+(\\S+)", image).split(",")).containsAll(required);
  }

  static void assertIsMember(String name, Map<String, String> settings) {
    ServerOptions options = options(settings);
    assertThat(options.name()).isEqualTo(name);
    assertThat(options.cluster().members())
        .hasSize(3)
        .containsEntry(name, options.addresses().advertisePeers());
  }

  /// The options of a server in the image with additional variables, which must all be known.
  private static ServerOptions options(Map<String, String> variables) {
    Map<String, String> environment =
        settings("(?m)^(?:ENV)? +(ETCD_\\w+)=(\\S+)", read("Dockerfile"));
    environment.putAll(variables);
    Invocation invocation = FlagParser.parse(List.of(), environment);
    assertThat(invocation).isInstanceOf(Invocation.Serve.class);
    Invocation.Serve serve = (Invocation.Serve) invocation;
    assertThat(serve.warnings()).isEmpty();
    return ServerOptions.from(serve.flags());
  }

  private static String port(List<? extends ServerUrl> urls) {
    return String.valueOf(((HttpUrl) urls.getFirst()).port());
  }

  private static Map<String, String> settings(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .collect(
            Collectors.toMap(r -> r.group(1), r -> r.group(2), (_, last) -> last, HashMap::new));
  }

  private static String first(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(result -> result.group(1))
        .findFirst()
        .orElseThrow();
  }

  private static String read(String file) {
    try {
      return Files.readString(ROOT.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
