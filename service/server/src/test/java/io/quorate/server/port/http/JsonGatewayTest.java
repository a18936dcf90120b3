package io.quorate.server.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockResponse;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.Handler;
import io.quorate.server.call.TestCalls;
import io.quorate.server.call.auth.Credentials;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class JsonGatewayTest {
  private static final String PUT = "{\"key\":\"%s\"}";

  private final Queue<Runnable> started = new ArrayDeque<>();
  private final Executor later = started::add;
  private final Account account = new Account(10_000);
  private final List<Response> responses = new ArrayList<>();
  private boolean requiresUsers;
  private BiConsumer<PutRequest, Reply<PutResponse>> handler =
      (_, reply) -> reply.answer(PutResponse.getDefaultInstance());

  private final PageRouter pages =
      new PageRouter(
          new JsonGateway(
                  TestCalls.api(
                      TestCalls.method(
                          KVGrpc.getPutMethod(),
                          Handler.atMember((put, reply) -> handler.accept(put, reply)),
                          "kv/put"),
                      TestCalls.method(
                          LockGrpc.getLockMethod(),
                          Handler.atMember(
                              (_, reply) -> reply.answer(LockResponse.getDefaultInstance())),
                          "lock/lock")),
                  new CallCounts(List.of()),
                  WorkerThreads.of(later, account),
                  1,
                  () -> requiresUsers)
              .pages());

  private void post(String body) {
    post(body, responses::add);
  }

  private void post(String body, Responder responder) {
    post("/v3/kv/put", body, responder);
  }

  private void post(String path, String body, Responder responder) {
    pages.handle(
        new Request(
            HttpMethod.POST,
            path,
            Map.of(),
            EmptyHttpHeaders.INSTANCE,
            Optional.empty(),
            Optional.empty(),
            Bytes.utf8(body)),
        responder);
  }

  private void ask(HttpMethod method, String path) {
    pages.handle(
        new Request(
            method,
            path,
            Map.of(),
            EmptyHttpHeaders.INSTANCE,
            Optional.empty(),
            Optional.empty(),
            Bytes.EMPTY),
        responses::add);
  }

  private Response answer() {
    while (!started.isEmpty()) {
      started.remove().run();
    }
    return responses.getLast();
  }

  @Test
  void an_exception_in_a_handler_returns_an_error() {
    handler =
        (_, _) -> {
          throw new OutOfMemoryError("a test");
        };
    post("{}");
    assertThat(answer().status().code()).isEqualTo(500);
    assertThat(answer().body().getFirst().toUtf8()).contains("could not be answered");
  }

  @Test
  void requests_without_a_method_of_the_api_return_json_errors_below_its_paths() {
    ask(HttpMethod.POST, "/v3/kv/nothing");
    assertThat(responses.getLast())
        .isEqualTo(
            Response.json(
                HttpResponseStatus.NOT_FOUND,
                "{\"error\":\"Not Found\",\"message\":\"Not Found\",\"code\":5}"));
    ask(HttpMethod.GET, "/v3/kv/put");
    assertThat(responses.getLast())
        .isEqualTo(
            Response.json(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "{\"error\":\"Method Not Allowed\",\"message\":\"Method Not Allowed\",\"code\":12}")
                .allowing(HttpMethod.POST));
    ask(HttpMethod.GET, "/nothing");
    assertThat(responses.getLast())
        .isEqualTo(Response.text(HttpResponseStatus.NOT_FOUND, "404 page not found\n"));
  }

  @Test
  void a_certificate_with_a_name_is_refused_while_clients_must_log_in() {
    Request request =
        new Request(
            HttpMethod.POST,
            "/v3/kv/put",
            Map.of(),
            new DefaultHttpHeaders().set("authorization", "token"),
            Optional.of(new Credentials.CommonName("ann")),
            Optional.empty(),
            Bytes.utf8("{}"));
    pages.handle(request, responses::add);
    assertThat(answer().status().code()).isEqualTo(200);
    requiresUsers = true;
    pages.handle(request, responses::add);
    assertThat(answer())
        .isEqualTo(
            Response.text(
                HttpResponseStatus.BAD_REQUEST,
                "CommonName of client sending a request against gateway will be ignored and not"
                    + " used as expected\n"));
    post("{}");
    assertThat(answer().status().code()).isEqualTo(200);
  }

  @Test
  void waiting_requests_of_closed_connections_are_limited() {
    for (int i = 0; i < 20; i++) {
      post("{}");
    }
    assertThat(started).hasSize(9);
    assertThat(responses).hasSize(11).allMatch(response -> response.status().code() == 429);

    var _ = answer();
    post("{}");

    assertThat(answer().status().code()).isEqualTo(200);
    assertThat(account.bytes()).isZero();
  }

  @Test
  void calls_on_a_closed_connection_are_cancelled() {
    List<Reply<PutResponse>> replies = new ArrayList<>();
    handler = (_, reply) -> replies.add(reply);
    boolean[] closed = {false};
    post(
        "{}",
        new Responder() {
          @Override
          public void accept(Response response) {}

          @Override
          public boolean isClosed() {
            return closed[0];
          }
        });
    started.remove().run();
    assertThat(replies.getFirst().isAbandoned()).isFalse();
    closed[0] = true;
    assertThat(replies.getFirst().isAbandoned()).isTrue();
  }

  @Test
  void a_lock_is_refused_without_room_for_the_keys_that_contain_its_name() {
    post(
        "/v3/lock/lock",
        "{\"name\":\"%s\"}".formatted("A".repeat(2000)),
        new Responder() {
          @Override
          public void accept(Response response) {
            responses.add(response);
          }

          @Override
          public boolean claim(long bytes) {
            return false;
          }
        });
    started.remove().run();
    assertThat(responses).extracting(response -> response.status().code()).containsExactly(429);
  }

  @Test
  void each_null_of_a_stream_counts_as_a_request() {
    assertThat(JsonGateway.bytesToRead(Bytes.utf8("null ".repeat(1000)))).isGreaterThan(64_000);
  }

  @Test
  void requests_wait_for_memory() {
    String body = PUT.formatted("A".repeat(4000));
    post(body);
    post(body);
    assertThat(started).as("the second one waits").hasSize(1);
    assertThat(answer().status().code()).isEqualTo(200);
    assertThat(responses).hasSize(2);
  }

  @Test
  void requests_that_exceed_the_memory_budget_are_refused_immediately() {
    post(PUT.formatted("A".repeat(5000)));
    assertThat(responses.getLast().status().code()).isEqualTo(429);
    post("{\"nothing\":[%s{}]}".formatted("{},".repeat(100)));
    assertThat(responses.getLast().status().code()).isEqualTo(429);
    assertThat(started).isEmpty();
  }
}
