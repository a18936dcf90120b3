package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.client.ClientTls;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.NodeStatus;
import io.quorate.client.Outcome;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsOptions.Trust;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes as real processes whose clients and peers speak TLS.
@SystemTest
class TlsProcessTest {
  private static final int NODES = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private final List<Integer> ports = LocalCluster.freePorts(2 * NODES);
  private final List<Process> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process node : nodes) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void only_clients_with_a_certificate_of_the_authority_are_served() throws Exception {
    CertificateAuthority authority = new CertificateAuthority(folder);
    Path authorityFile = authority.file();
    KeyPairFiles node = authority.issue("node");
    KeyPairFiles client = authority.issue("client");
    Tls tls = ClientTls.load(Optional.of(authorityFile), Optional.of(client), Trust.VERIFIED);
    start(
        tls,
        List.of(
            "--cert-file=" + node.certificate(),
            "--key-file=" + node.key(),
            "--trusted-ca-file=" + authorityFile,
            "--client-cert-auth",
            "--peer-cert-file=" + node.certificate(),
            "--peer-key-file=" + node.key(),
            "--peer-trusted-ca-file=" + authorityFile,
            "--peer-client-cert-auth",
            "--peer-cert-allowed-cn=node"));

    String cacert = "--cacert=" + authorityFile;
    List<String> own = List.of(cacert, "--cert=" + client.certificate(), "--key=" + client.key());
    assertThat(put(endpoint(0).withTls(tls), "ours")).isInstanceOf(Outcome.Done.class);
    jetcdPuts(
        GrpcSslContexts.forClient()
            .trustManager(authorityFile.toFile())
            .keyManager(client.certificate().toFile(), client.key().toFile())
            .build());
    assertThat(
            run(
                Quorate.command(
                    List.of(
                        "bench",
                        "put",
                        "--endpoints=" + endpoint(1),
                        "--clients=2",
                        "--total=20",
                        "--warm-up=0",
                        own.get(0),
                        own.get(1),
                        own.get(2)))))
        .isZero();

    Tls stranger = ClientTls.load(Optional.of(authorityFile), Optional.empty(), Trust.VERIFIED);
    assertThat(put(endpoint(0).withTls(stranger), "no")).isNotInstanceOf(Outcome.Done.class);
    assertThat(Files.readAllLines(log(0)))
        .filteredOn(line -> line.contains("TLS handshake failed"))
        .singleElement()
        .asString()
        .contains("127.0.0.1:", "it showed no certificate");

    Etcdctl.requireInstalled();
    for (int i = 0; i < NODES; i++) {
      List<String> here = new ArrayList<>(own);
      here.add("--endpoints=https://" + endpoint(i));
      assertThat(run(etcdctl(here, "put", "key" + i, "v"))).isZero();
      assertThat(run(etcdctl(here, "get", "key" + i))).isZero();
    }
    assertThat(run(etcdctl(List.of(cacert, "--endpoints=https://" + endpoint(0)), "get", "key0")))
        .isNotZero();
    assertThat(run(etcdctl(List.of("--endpoints=http://" + endpoint(0)), "get", "key0")))
        .isNotZero();
  }

  @Test
  void a_running_client_follows_its_cluster_to_another_authority() throws Exception {
    CertificateAuthority authority = new CertificateAuthority(folder);
    KeyPairFiles node = authority.issue("node");
    KeyPairFiles client = authority.issue("client");
    Tls tls = ClientTls.load(Optional.of(authority.file()), Optional.of(client), Trust.VERIFIED);
    List<String> flags =
        List.of(
            "--cert-file=" + node.certificate(),
            "--key-file=" + node.key(),
            "--trusted-ca-file=" + authority.file(),
            "--client-cert-auth",
            "--peer-auto-tls");
    start(tls, flags);
    try (EtcdClient running = EtcdClient.of(endpoint(0).withTls(tls), TIMEOUT)) {
      assertThat(running.status().knowsLeader()).isTrue();
      stop();

      CertificateAuthority next = new CertificateAuthority(folder);
      assertThat(List.of(next.issue("node"), next.issue("client"))).containsExactly(node, client);
      start(tls, flags);

      LocalCluster.await(
          "the client to connect again",
          () ->
              Optional.of(running.put(Bytes.utf8("k"), Bytes.EMPTY))
                  .filter(Outcome.Done.class::isInstance));
    }
  }

  @Test
  void auto_tls_serves_clients_that_trust_its_certificate_or_skip_verification() throws Exception {
    Tls tls = ClientTls.load(Optional.empty(), Optional.empty(), Trust.ANYBODY);
    start(tls, List.of("--auto-tls", "--peer-auto-tls"));
    assertThat(put(endpoint(0).withTls(tls), "ours")).isInstanceOf(Outcome.Done.class);
    Path made = folder.resolve("node0").resolve("fixtures").resolve("client").resolve("cert.pem");
    Tls trusting = ClientTls.load(Optional.of(made), Optional.empty(), Trust.VERIFIED);
    assertThat(put(endpoint(0).withTls(trusting), "ours")).isInstanceOf(Outcome.Done.class);
    assertThat(put(endpoint(1).withTls(trusting), "ours")).isNotInstanceOf(Outcome.Done.class);

    Etcdctl.requireInstalled();
    assertThat(
            run(
                etcdctl(
                    List.of(
                        "--insecure-transport=false",
                        "--insecure-skip-tls-verify",
                        "--endpoints=https://" + endpoint(2)),
                    "get",
                    "ours")))
        .isZero();
  }

  private void start(Tls tls, List<String> flags) throws IOException {
    List<String> members = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      members.add("node%d=https://127.0.0.1:%d".formatted(i, ports.get(NODES + i)));
    }
    for (int i = 0; i < NODES; i++) {
      String clients = "https://127.0.0.1:" + ports.get(i);
      String peers = "https://127.0.0.1:" + ports.get(NODES + i);
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "server",
                  "--name=node" + i,
                  "--data-dir=" + folder.resolve("node" + i),
                  "--listen-client-urls=" + clients,
                  "--advertise-client-urls=" + clients,
                  "--listen-peer-urls=" + peers,
                  "--initial-advertise-peer-urls=" + peers,
                  "--initial-cluster=" + String.join(",", members),
                  "--log-format=console"));
      arguments.addAll(flags);
      nodes.add(Quorate.process(Quorate.command(arguments)).log(log(i)).start());
    }
    for (int i = 0; i < NODES; i++) {
      Endpoint endpoint = endpoint(i).withTls(tls);
      LocalCluster.await(
          endpoint + " to know a leader", () -> status(endpoint).filter(NodeStatus::knowsLeader));
    }
  }

  private static Optional<NodeStatus> status(Endpoint endpoint) {
    try (EtcdClient client = EtcdClient.of(endpoint, TIMEOUT)) {
      return Optional.of(client.status());
    } catch (EtcdException e) {
      return Optional.empty();
    }
  }

  private static Outcome<?> put(Endpoint endpoint, String key) {
    try (EtcdClient client = EtcdClient.of(endpoint, TIMEOUT)) {
      return client.put(Bytes.utf8(key), Bytes.utf8("value"));
    }
  }

  private void jetcdPuts(SslContext tls) throws Exception {
    try (Client client =
        Client.builder().endpoints("https://" + endpoint(2)).sslContext(tls).build()) {
      ByteSequence key = ByteSequence.from("jetcd", StandardCharsets.UTF_8);
      client.getKVClient().put(key, key).get(60, TimeUnit.SECONDS);
      assertThat(client.getKVClient().get(key).get(60, TimeUnit.SECONDS).getCount()).isEqualTo(1);
    }
  }

  private Endpoint endpoint(int node) {
    return new Endpoint("127.0.0.1", ports.get(node));
  }

  private Path log(int node) {
    return folder.resolve("node" + node + ".log");
  }

  private static List<String> etcdctl(List<String> flags, String... arguments) {
    List<String> command = new ArrayList<>(List.of("/usr/bin/etcdctl", "--command-timeout=5s"));
    command.addAll(flags);
    command.addAll(List.of(arguments));
    return command;
  }

  private int run(List<String> command) throws IOException, InterruptedException {
    return Child.of(command)
        .variable("ETCDCTL_API", "3")
        .log(folder.resolve("command.log"))
        .start()
        .waitFor();
  }
}
