package io.quorate.app.console;

import static java.util.Comparator.comparingDouble;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.bytes.Bytes;
import io.quorate.cli.Json;
import io.quorate.cli.activity.ActivityReport;
import io.quorate.cli.process.Quorate;
import io.quorate.cli.usage.SpaceUsage;
import io.quorate.client.Credentials;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The three questions with which `docs/troubleshooting.md` begins. Each culprit is a user at its
/// own member, and the operator names only the first member.
@SystemTest
@Timeout(180)
class TroubleshootingProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String HAMMERED_PREFIX = "/flags/";
  private static final String REWRITTEN_KEY = "/jobs/state";
  private static final int LISTER_MEMBER = 2;

  private static LocalCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster =
        new LocalCluster(
            folder,
            3,
            Quorate.server(),
            List.of(
                "--quota-backend-bytes=12000000",
                "--warning-unary-request-duration=2ms",
                "--election-timeout=3000",
                "--bcrypt-cost=4"));
    cluster.start();
    try (EtcdClient client = EtcdClient.of(cluster.nodes().getFirst().endpoint(), TIMEOUT)) {
      for (int i = 0; i < 15; i++) {
        client.put(Bytes.utf8("/images/" + i), Bytes.wrap(new byte[200_000])).orElseThrow();
      }
      List.of("root", "rewriter", "hammer", "lister").forEach(user -> addUser(client, user));
      client.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }
    rewriteUntilFull();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void the_log_names_the_client_that_lists_everything() {
    String line =
        LocalCluster.await(
            "a slow range in the log",
            () -> {
              hammerAndList(1);
              return slowRangeOfLister();
            });

    assertThat(line)
        .contains("\"user\":\"lister\"", "\"client\":\"127.0.0.1:", "\"sending\":")
        .containsPattern("\"response-bytes\":3\\d{6},");
  }

  @Test
  void top_names_both_busy_clients() throws IOException {
    hammerAndList(10);

    assertNamesBusyClients(run("top --once --window 1m --json"));
  }

  @Test
  void du_names_the_key_that_has_filled_the_quota() throws IOException {
    assertNamesRewrittenKey(run("du --json"));
  }

  @Test
  void the_console_names_all_three() throws Exception {
    try (Console console = new Console(List.of(login("root", 0)), OptionalInt.of(0), false)) {
      hammerAndList(10);

      assertNamesBusyClients(get(console.address(), "/api/activity?seconds=60"));
      assertNamesRewrittenKey(get(console.address(), "/api/usage"));
    }
  }

  private static void assertNamesBusyClients(String json) {
    ActivityReport report = Json.read(json, ActivityReport.class);

    assertThat(Collections.max(report.clients(), comparingDouble(each -> each.rates().requests())))
        .returns("hammer", ActivityReport.Client::user)
        .returns(HAMMERED_PREFIX, ActivityReport.Client::prefix);
    assertThat(Collections.max(report.clients(), comparingDouble(each -> each.rates().sentBytes())))
        .returns("lister", ActivityReport.Client::user)
        .returns("KV/Range", ActivityReport.Client::method);
    assertThat(report.prefixes().subList(0, 2))
        .map(ActivityReport.Prefix::prefix)
        .containsExactlyInAnyOrder(HAMMERED_PREFIX, "");
  }

  /// The size of the current values would point to the wrong keys.
  private static void assertNamesRewrittenKey(String json) {
    SpaceUsage usage = Json.read(json, SpaceUsage.class);
    SpaceUsage.Entry culprit = usage.mostRewrittenKeys().getFirst();

    assertThat(culprit.name()).isEqualTo(REWRITTEN_KEY);
    assertThat(culprit.historyBytes()).isGreaterThan(usage.quotaBytes() / 2);
    assertThat(usage.root().children())
        .map(SpaceUsage.Entry::name)
        .containsExactly("/jobs/", "/images/");
    assertThat(usage.largestKeys().getFirst().name()).startsWith("/images/");
  }

  private static void rewriteUntilFull() {
    try (EtcdClient rewriter = EtcdClient.of(login("rewriter", 0), TIMEOUT)) {
      Outcome<?> outcome;
      do {
        outcome = rewriter.put(Bytes.utf8(REWRITTEN_KEY), Bytes.wrap(new byte[150_000]));
      } while (!(outcome instanceof Outcome.Failed<?>));
      assertThat(((Outcome.Failed<?>) outcome).failure().reason())
          .isEqualTo(Failure.Reason.NO_SPACE);
    }
  }

  private static void hammerAndList(int rounds) {
    try (EtcdClient hammer = EtcdClient.of(login("hammer", 1), TIMEOUT);
        EtcdClient lister = EtcdClient.of(login("lister", LISTER_MEMBER), TIMEOUT)) {
      for (int round = 0; round < rounds; round++) {
        for (int i = 0; i < 50; i++) {
          hammer.get(Bytes.utf8(HAMMERED_PREFIX + i), ReadLevel.SERIALIZABLE);
        }
        lister.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE);
      }
    }
  }

  private static Optional<String> slowRangeOfLister() {
    try {
      return Files.readAllLines(cluster.nodes().get(LISTER_MEMBER).log()).stream()
          .filter(line -> line.contains("\"msg\":\"slow request\"") && line.endsWith("}"))
          .filter(line ->
              line.contains("KV/Range") && line.contains("lister") && line.contains("\"OK\""))
          .findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void addUser(EtcdClient client, String name) {
    client.call(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName(name).setPassword("secret").build());
    client.call(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("root").build());
  }

  private static Endpoint login(String user, int member) {
    return cluster.nodes().get(member).endpoint().withCredentials(new Credentials(user, "secret"));
  }

  private static String run(String command) throws IOException {
    return Quorate.process(Quorate.command(List.of(command.split(" "))))
        .arguments(
            "--user=root:secret",
            "--command-timeout=30s",
            "--endpoints=" + cluster.nodes().getFirst().endpoint())
        .separateErrors()
        .runChecked();
  }

  private static String get(URI console, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(console.resolve(path))
            .header("Quorate-Key", console.getFragment().substring("key=".length()))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      var response = http.send(request, BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return response.body();
    }
  }
}
