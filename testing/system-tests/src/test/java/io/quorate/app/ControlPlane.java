package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.kubernetes.KubernetesCluster;
import io.quorate.app.kubernetes.KubernetesPrograms;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.SelfSigned;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// kube-apiserver and kube-controller-manager on the loopback interface.
final class ControlPlane implements AutoCloseable {
  static final JsonMapper JSON = JsonMapper.shared();

  private static final String TOKEN = "token-of-the-test";

  private final Path folder;
  private final KeyPairFiles identity;
  private final int port = LocalCluster.freePorts(1).getFirst();
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http;
  private final List<String> commandPrefix;

  ControlPlane(Path folder) throws Exception {
    this(folder, List.of());
  }

  /// Runs in the network of `host`, so the store can be one of its services.
  ControlPlane(Path folder, KubernetesCluster host) throws Exception {
    this(folder, host.inCluster(List.of()));
    host.forward(port, "127.0.0.1:" + port);
  }

  private ControlPlane(Path folder, List<String> commandPrefix) throws Exception {
    this.commandPrefix = commandPrefix;
    this.folder = Files.createDirectories(folder);
    this.identity = SelfSigned.in(folder, List.of("127.0.0.1"), 1);
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(identity.certificate())) {
      trusted.setCertificateEntry(
          "api", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    this.http =
        HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
    Files.writeString(folder.resolve("tokens"), TOKEN + ",admin,1,system:masters\n");
    Files.writeString(
        kubeconfig(),
        """
        apiVersion: v1
        kind: Config
        current-context: c
        clusters: [{name: c, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: c, user: {token: %s}}]
        contexts: [{name: c, context: {cluster: c, user: c}}]
        """
            .formatted(url(""), identity.certificate(), TOKEN));
  }

  /// Runs a command that must succeed, and returns its output.
  static String run(List<String> command) throws IOException, InterruptedException {
    return Quorate.process(command).runChecked().strip();
  }

  /// Has the settings of kubeadm, apart from addresses, credentials and those for kubelets.
  ///
  /// @param flags those that name the store
  void startApiServer(String... flags) throws IOException, InterruptedException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--secure-port=" + port,
                "--bind-address=127.0.0.1",
                // Only written to the store. The endpoint reconciler refuses a loopback address.
                "--advertise-address=198.51.100.1",
                "--allow-privileged=true",
                "--enable-admission-plugins=NodeRestriction",
                "--enable-bootstrap-token-auth=true",
                "--cert-dir=" + folder,
                "--tls-cert-file=" + identity.certificate(),
                "--tls-private-key-file=" + identity.key(),
                "--token-auth-file=" + folder.resolve("tokens"),
                "--authorization-mode=Node,RBAC",
                "--service-account-key-file=" + identity.certificate(),
                "--service-account-signing-key-file=" + identity.key(),
                "--service-account-issuer=https://issuer.example",
                "--service-cluster-ip-range=192.0.2.0/24"));
    all.addAll(List.of(flags));
    Process server = start("kube-apiserver", all);
    LocalCluster.await(
        "kube-apiserver",
        () -> {
          assertThat(server.isAlive()).as("kube-apiserver runs").isTrue();
          return send("GET", "/readyz", "").filter(answer -> answer.statusCode() == 200);
        });
  }

  void startControllers() throws IOException, InterruptedException {
    start(
        "kube-controller-manager",
        List.of(
            "--kubeconfig=" + kubeconfig(),
            "--secure-port=0",
            "--controllers=deployment,replicaset,garbagecollector,serviceaccount"));
  }

  private Process start(String name, List<String> flags) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(commandPrefix);
    command.add(KubernetesPrograms.path(name));
    command.addAll(flags);
    Process process = Child.of(command).appendLog(folder.resolve(name + ".log")).start();
    processes.add(process);
    return process;
  }

  Path kubeconfig() {
    return folder.resolve("config");
  }

  String kubectl(String... arguments) throws IOException, InterruptedException {
    return run(kubectlCommand(arguments));
  }

  List<String> kubectlCommand(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                KubernetesPrograms.path("kubectl"),
                "--kubeconfig=" + kubeconfig(),
                "--cache-dir=" + folder.resolve("cache")));
    command.addAll(List.of(arguments));
    return command;
  }

  /// Empty if the server does not answer.
  Optional<HttpResponse<String>> send(String method, String path, String body) {
    try {
      return Optional.of(
          http.send(
              request(path)
                  .method(method, HttpRequest.BodyPublishers.ofString(body))
                  .timeout(Duration.ofSeconds(90))
                  .build(),
              HttpResponse.BodyHandlers.ofString()));
    } catch (IOException _) {
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /// Sends a request that must succeed.
  JsonNode call(String method, String path, String body) {
    HttpResponse<String> answer =
        LocalCluster.await(
            "the caches of kube-apiserver",
            () ->
                Optional.of(send(method, path, body).orElseThrow())
                    .filter(each -> each.statusCode() != 429));
    assertThat(answer.statusCode()).as(answer::body).isLessThan(300);
    return JSON.readTree(answer.body());
  }

  JsonNode get(String path) {
    return call("GET", path, "");
  }

  /// The lines of a watch.
  Stream<String> follow(String path) throws IOException, InterruptedException {
    return http.send(request(path).build(), HttpResponse.BodyHandlers.ofLines()).body();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(url(path)))
        .header("Authorization", "Bearer " + TOKEN)
        .header("Content-Type", "application/json");
  }

  private String url(String path) {
    return "https://127.0.0.1:" + port + path;
  }

  static long version(JsonNode object) {
    return Long.parseLong(object.at("/metadata/resourceVersion").asString());
  }

  /// The resource version of each object of a list, by name.
  static Map<String, Long> versions(JsonNode list) {
    Map<String, Long> versions = new TreeMap<>();
    list.get("items")
        .forEach(item -> versions.put(item.at("/metadata/name").asString(), version(item)));
    return versions;
  }

  void stop() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    processes.clear();
  }

  @Override
  public void close() {
    stop();
    http.shutdownNow();
  }
}
