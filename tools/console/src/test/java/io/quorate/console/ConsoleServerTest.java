package io.quorate.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.route.Answer;
import io.quorate.cli.route.RefusedException;
import io.quorate.cli.route.Route;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleServerTest {
  private static final String FORBIDDEN = "HTTP/1.1 403 ";
  private static final String OK = "HTTP/1.1 200 ";

  private static ConsoleServer server;

  @BeforeAll
  static void start() throws IOException {
    Map<String, Route> routes =
        Route.byPath(
            List.of(
                Route.get("/api/echo", request -> Answer.json(request.required("text"))),
                Route.post("/api/length", request -> Answer.json("" + request.body().length())),
                new Route("/api/short", "application/json", 4, false, _ -> Answer.json("")),
                Route.get("/api/calculate", _ -> calculate()).asCalculation(),
                Route.get(
                    "/api/gone",
                    _ -> {
                      throw new RefusedException(409, "the \"key\" has changed");
                    })));
    server =
        ConsoleServer.start(
            0, ConsoleServer.StartPage.SIMULATION, path -> Optional.ofNullable(routes.get(path)));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Http request() {
    return new Http(server.address());
  }

  @Test
  void the_page_needs_no_key_and_may_load_only_its_own_files() throws IOException {
    assertThat(request().host().get("/"))
        .startsWith(OK)
        .contains("<script type=\"importmap\">")
        .containsPattern("Content-security-policy: default-src 'none'; script-src 'self' 'sha256-")
        .doesNotContain(server.address().getFragment());
  }

  @Test
  void no_answer_may_be_stored() throws IOException {
    assertThat(request().host().key().get("/api/echo?text=1"))
        .startsWith(OK)
        .contains("Cache-control: no-store")
        .endsWith("\r\n\r\n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"console.example", "127.0.0.1.example:8379", "10.0.0.1:8379", ""})
  void a_foreign_host_is_refused(String host) throws IOException {
    assertThat(request().header("Host", host).get("/")).startsWith(FORBIDDEN);
    assertThat(request().header("Host", host).key().get("/api/echo?text=1")).startsWith(FORBIDDEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost:9000", "127.0.0.1", "[::1]:80"})
  void the_end_of_a_tunnel_is_no_foreign_host(String host) throws IOException {
    assertThat(request().header("Host", host).key().get("/api/echo?text=1")).startsWith(OK);
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://console.example", "http://127.0.0.1:1", "null"})
  void a_foreign_origin_is_refused(String origin) throws IOException {
    assertThat(request().host().header("Origin", origin).key().get("/api/echo?text=1"))
        .startsWith(FORBIDDEN);
  }

  @Test
  void data_need_the_key() throws IOException {
    assertThat(request().host().get("/api/echo?text=1")).startsWith(FORBIDDEN);
    assertThat(request().host().header("Quorate-Key", "guessed").get("/api/echo?text=1"))
        .startsWith(FORBIDDEN)
        .contains("open the address that 'quorate console' has printed");
  }

  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
  private static final CountDownLatch CALCULATING = new CountDownLatch(PROCESSORS);
  private static final AtomicBoolean IS_DONE = new AtomicBoolean();

  private static Answer calculate() {
    CALCULATING.countDown();
    while (!IS_DONE.get()) {
      Thread.onSpinWait();
    }
    return Answer.json("42");
  }

  @Test
  void other_requests_are_answered_while_all_processors_calculate() throws Exception {
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<String>> results = new ArrayList<>();
      try {
        for (int i = 0; i <= PROCESSORS; i++) {
          results.add(clients.submit(() -> request().host().key().get("/api/calculate")));
        }
        CALCULATING.await();
        assertThat(request().host().key().get("/api/echo?text=1")).startsWith(OK);
      } finally {
        IS_DONE.set(true);
      }
      for (Future<String> result : results) {
        assertThat(result.get()).endsWith("42");
      }
    }
  }

  @Test
  void an_unknown_request_is_refused() throws IOException {
    assertThat(request().host().key().get("/api/none")).startsWith("HTTP/1.1 404 ");
    assertThat(request().host().key().get("/api/length")).startsWith("HTTP/1.1 404 ");
  }

  @Test
  void a_form_of_another_page_has_the_wrong_content_type() throws IOException {
    assertThat(
            request().host().key().header("Content-Type", "text/plain").post("/api/length", "{}"))
        .startsWith(FORBIDDEN);
    assertThat(
            request()
                .host()
                .key()
                .header("Content-Type", "application/json; charset=utf-8")
                .post("/api/length", "{}"))
        .startsWith(OK)
        .endsWith("2");
  }

  @Test
  void a_body_that_is_too_long_is_refused() throws IOException {
    Http request = request().host().key().header("Content-Type", "application/json");
    assertThat(request.post("/api/short", "12345"))
        .startsWith("HTTP/1.1 413 ")
        .contains("larger than 4 bytes");
  }

  @Test
  void the_page_learns_why_a_request_is_refused() throws IOException {
    assertThat(request().host().key().get("/api/gone"))
        .startsWith("HTTP/1.1 409 ")
        .endsWith("{\"error\":\"the \\\"key\\\" has changed\"}");
    assertThat(request().host().key().get("/api/echo"))
        .startsWith("HTTP/1.1 400 ")
        .contains("parameter 'text' is missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/none.js", "/../ConsoleServer.class", "/%2e%2e/Guard.class"})
  void only_files_that_the_start_page_names_can_be_loaded(String path) throws IOException {
    assertThat(request().host().get(path)).startsWith("HTTP/1.1 404 ");
  }

  @Test
  void an_invitation_leads_to_the_key_once() throws IOException {
    URI invitation = server.invitation();
    assertThat(invitation.toString()).doesNotContain("key=");
    assertThat(request().host().get(invitation.getPath())).contains(server.address().toString());
    assertThat(request().host().get(invitation.getPath())).startsWith("HTTP/1.1 404 ");
  }
}
