package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.bytes.Bytes;
import io.quorate.client.ClientMetrics;
import io.quorate.client.Credentials;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

class QuorateAutoConfigurationTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private final ApplicationContextRunner runner = Contexts.starter();

  @Test
  void the_client_writes_to_the_keyspace_of_the_properties() {
    Contexts.SERVER.client().createKeyspace("shop");
    runner
        .withPropertyValues("quorate.keyspace=shop")
        .run(context ->
            assertThat(context.getBean(EtcdClient.class).put(KEY, KEY))
                .isInstanceOf(Outcome.Done.class));
    assertThat(
            Contexts.SERVER
                .client()
                .inKeyspace("shop")
                .get(KEY, ReadLevel.LINEARIZABLE)
                .keyValues())
        .hasSize(1);
  }

  @Test
  void the_user_and_the_tls_files_apply_to_all_endpoints(@TempDir Path folder) throws Exception {
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init((KeyStore) null);
    byte[] authority =
        ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
    Path file =
        Files.writeString(
            folder.resolve("ca.pem"),
            "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                .formatted(Base64.getMimeEncoder().encodeToString(authority)));
    Endpoint node = Contexts.SERVER.endpoint();
    runner
        .withPropertyValues(
            "quorate.endpoints=" + node + "," + node,
            "quorate.user=ada",
            "quorate.password=secret",
            "quorate.tls.ca-file=" + file)
        .run(context -> {
          assertThat(context.getBean(QuorateConnectionDetails.class).endpoints())
              .hasSize(2)
              .allSatisfy(each -> {
                assertThat(each.tls()).isPresent();
                assertThat(each.credentials()).contains(new Credentials("ada", "secret"));
              });
          assertThat(context.getBean(QuorateProperties.class).toString()).doesNotContain("secret");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints=no-port, is neither host:port",
    "endpoints=, name at least one node",
    "endpoint=typo, were left unbound",
    "timeout=0s, it must be positive",
    "keyspace=, it is empty",
    "user=ada, together with quorate.password",
    "password=secret, together with quorate.password",
    "tls.key-file=key.pem, together with quorate.tls.key-file",
    "tls.ca-file=absent.pem, absent.pem",
    "locks.ttl=10, at least a second",
    "leader.role=, it is empty",
    "leader.ttl=10, at least a second",
    "transactions.takeover=3, at least a second",
    "transactions.connections=0, it must be positive"
  })
  void a_bad_property_ends_the_start_with_its_reason(String property, String reason) {
    runner
        .withPropertyValues("quorate." + property)
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("quorate.")
                .hasMessageContaining(reason));
  }

  @Test
  void the_metadata_describe_exactly_the_properties() throws Exception {
    String metadata =
        Files.readString(Path.of("src/main/resources/META-INF/spring-configuration-metadata.json"));
    assertThat(
            java.util.regex.Pattern.compile("\"name\": \"(quorate.*)\"")
                .matcher(metadata)
                .results()
                .map(name -> name.group(1)))
        .containsExactlyElementsOf(names("quorate", QuorateProperties.class).toList());
  }

  private static Stream<String> names(String name, Class<?> type) {
    return type.isRecord()
        ? Arrays.stream(type.getRecordComponents())
            .flatMap(each ->
                names(
                    name
                        + "."
                        + each.getName()
                            .replaceAll("[A-Z]", "-$0")
                            .toLowerCase(java.util.Locale.ROOT),
                    each.getType()))
        : Stream.of(name);
  }

  @Test
  void interceptors_see_calls_in_their_order_and_micrometer_counts_them() {
    List<String> calls = new CopyOnWriteArrayList<>();
    runner
        .withBean("second", Tracer.class, () -> new Tracer(2, calls))
        .withBean("first", Tracer.class, () -> new Tracer(1, calls))
        .withBean(SimpleMeterRegistry.class)
        .run(context -> {
          var _ = context.getBean(EtcdClient.class).get(KEY, ReadLevel.LINEARIZABLE);
          assertThat(calls).containsExactly("1 Range", "2 Range");
          assertThat(
                  context
                      .getBean(MeterRegistry.class)
                      .get("quorate.client.requests")
                      .timer()
                      .count())
              .isOne();
        });
  }

  static final class Interceptors {
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Bean
    @Order(1)
    ClientInterceptor payments() {
      return new Tracer(1, calls)::interceptCall;
    }

    @Bean
    @Order(2)
    @QuorateInterceptor
    ClientInterceptor tracing() {
      return new Tracer(2, calls)::interceptCall;
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 2 Range", "quorate.all-interceptors=true, 1 Range;2 Range"})
  void the_interceptor_of_another_service_sees_calls_only_on_request(
      String property, String calls) {
    MeterRegistry meters = new SimpleMeterRegistry();
    runner
        .withPropertyValues(property)
        .withUserConfiguration(Interceptors.class)
        .withBean(ClientMetrics.class, () -> new ClientMetrics(meters))
        .run(context -> {
          var _ = context.getBean(EtcdClient.class).get(KEY, ReadLevel.LINEARIZABLE);
          assertThat(context.getBean(Interceptors.class).calls).containsExactly(calls.split(";"));
          assertThat(meters.get("quorate.client.requests").timer().count()).isOne();
        });
  }

  @QuorateInterceptor
  private record Tracer(int getOrder, List<String> calls)
      implements ClientInterceptor, org.springframework.core.Ordered {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      calls.add(getOrder + " " + method.getBareMethodName());
      return next.newCall(method, options);
    }
  }

  @Test
  void beans_of_the_application_replace_those_of_the_starter() {
    EtcdClient own = EtcdClient.of(Contexts.SERVER.endpoint(), Duration.ofSeconds(5));
    QuorateConnectionDetails details = Contexts.SERVER::endpoints;
    runner
        .withBean(EtcdClient.class, () -> own)
        .withBean(QuorateConnectionDetails.class, () -> details)
        .withBean(DefaultLockRegistry.class)
        .withBean("quorateHealthIndicator", String.class, () -> "own")
        .run(context -> {
          assertThat(context.getBean(EtcdClient.class)).isSameAs(own);
          assertThat(context.getBean(QuorateConnectionDetails.class)).isSameAs(details);
          assertThat(context.getBean(LockRegistry.class)).isInstanceOf(DefaultLockRegistry.class);
          assertThat(context.getBean("quorateHealthIndicator")).isEqualTo("own");
        });
  }

  @Test
  void without_the_optional_libraries_there_is_only_a_client() {
    runner
        .withPropertyValues("quorate.transactions.enabled=true")
        .withClassLoader(
            new FilteredClassLoader(
                "io.micrometer.core",
                "io.quorate.jta",
                "io.quorate.testkit",
                "org.springframework.integration",
                "org.springframework.boot.health",
                "org.springframework.boot.actuate"))
        .run(context ->
            assertThat(context)
                .hasSingleBean(EtcdClient.class)
                .doesNotHaveBean("quorateMetrics")
                .doesNotHaveBean("quorateHealthIndicator")
                .doesNotHaveBean("quorateLockRegistry")
                .doesNotHaveBean("transactionManager"));
  }
}
