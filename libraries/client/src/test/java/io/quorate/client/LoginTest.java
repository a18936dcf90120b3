package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.bytes.Bytes;
import io.quorate.client.FakeAuthNode.WatchRefusal;
import io.quorate.client.connection.Login;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LoginTest {
  private static final Credentials ANN = new Credentials("ann", "secret");
  private static final Bytes KEY = Bytes.utf8("k");

  private FakeAuthNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeAuthNode(ANN);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void the_first_request_logs_in_and_others_use_the_token() {
    try (EtcdClient client = client(ANN)) {
      assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      assertThat(client.watch(KeyRange.key(KEY))).isNotNull();
    }
    assertThat(node.logins()).isOne();
    assertThat(node.puts()).isEqualTo(2);
  }

  @Test
  void a_refused_token_is_replaced_and_the_request_repeated_once() {
    List<Status> refusals =
        List.of(
            Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"),
            Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old"),
            Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty"));
    try (EtcdClient client = client(ANN)) {
      client.put(KEY, KEY);
      for (Status refusal : refusals) {
        node.expireTokens(refusal);
        assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      }
      assertThat(node.logins()).isEqualTo(4);
      assertThat(node.puts()).isEqualTo(4);

      node.refuseAll(refusals.get(0));
      assertThat(client.put(KEY, KEY))
          .isEqualTo(
              new Outcome.Failed<>(
                  new Failure("UNAUTHENTICATED", "etcdserver: invalid auth token")));
      assertThat(node.logins()).isEqualTo(5);
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_watch_with_an_expired_token_begins_again(WatchRefusal refusal) {
    try (EtcdClient client = client(ANN)) {
      client.put(KEY, KEY);
      node.expireTokens(refusal);
      assertThat(client.watch(KeyRange.key(KEY))).isNotNull();
      assertThat(node.logins()).isEqualTo(2);
    }
  }

  @Test
  void a_wrong_password_fails_the_request() {
    try (EtcdClient client = client(new Credentials("ann", "guess"))) {
      assertThat(client.put(KEY, KEY))
          .isEqualTo(
              new Outcome.Failed<>(
                  new Failure(
                      "INVALID_ARGUMENT",
                      "etcdserver: authentication failed, invalid user ID or password")));
      assertThatThrownBy(() -> client.watch(KeyRange.key(KEY)))
          .hasMessageContaining("invalid user ID or password");
    }
    assertThat(node.puts()).isZero();
  }

  /// Such as one for which no thread can be started.
  @Test
  void after_a_login_that_could_not_begin_the_next_request_logs_in() {
    AtomicInteger logins = new AtomicInteger();
    ClientInterceptor exhausted =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (method.getBareMethodName().equals("Authenticate")
                && logins.getAndIncrement() == 0) {
              throw new OutOfMemoryError("for a test");
            }
            return next.newCall(method, options);
          }
        };
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(node.endpoint().host(), node.endpoint().port())
            .usePlaintext()
            .intercept(
                exhausted,
                new Login(
                    ANN.user(), ANN.password(), FailureReasons.OF_LOGIN, new AtomicReference<>()))
            .build();
    try (EtcdClient client =
        new EtcdClient(
            new Nodes(List.of(node.endpoint()), List.of(channel)), Duration.ofSeconds(10))) {
      assertThat(client.put(KEY, KEY)).isNotInstanceOf(Outcome.Done.class);
      assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_server_without_authentication_gets_no_token() {
    node.disable();
    try (EtcdClient client = client(ANN)) {
      assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void the_text_of_credentials_has_no_password() {
    assertThat(ANN).hasToString("user ann");
    assertThat(new Endpoint("a", 1).withCredentials(ANN)).hasToString("a:1");
  }

  private EtcdClient client(Credentials credentials) {
    return EtcdClient.of(node.endpoint().withCredentials(credentials), Duration.ofSeconds(10));
  }
}
