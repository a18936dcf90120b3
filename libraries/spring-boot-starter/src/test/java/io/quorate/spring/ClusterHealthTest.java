package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.client.EtcdClient;
import io.quorate.testkit.QuorateServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class ClusterHealthTest {
  @Test
  void the_application_is_healthy_while_the_cluster_answers() {
    Contexts.starter()
        .withBean(QuorateServer.class, QuorateServer::start)
        .run(context -> {
          HealthIndicator indicator = context.getBean(HealthIndicator.class);
          assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
          assertThat(indicator.health().getDetails()).containsKeys("version", "revision");
          QuorateServer server = context.getBean(QuorateServer.class);
          server.leader().kill();
          try (EtcdClient impatient = EtcdClient.of(server.endpoint(), Duration.ofMillis(200))) {
            assertThat(ClusterHealth.of(impatient).status()).isEqualTo("DOWN");
          }
        });
  }

  @Test
  void a_keyspace_that_does_not_exist_is_down() {
    Contexts.starter()
        .withPropertyValues("quorate.keyspace=absent")
        .run(context ->
            assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                .isEqualTo(Status.DOWN));
  }

  @Test
  void a_user_needs_no_permission_to_be_healthy() {
    try (QuorateServer server = QuorateServer.start(1, "--bcrypt-cost=4")) {
      EtcdClient admin = server.client();
      for (String user : List.of("root", "ada")) {
        admin.call(
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder().setName(user).setPassword("secret").build());
      }
      admin.call(
          AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName("root").build());
      admin.call(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      admin.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
      ApplicationContextRunner ada =
          Contexts.starter()
              .withPropertyValues("quorate.endpoints=" + server.uri(), "quorate.user=ada");
      ada.withPropertyValues("quorate.password=secret")
          .run(context ->
              assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                  .isEqualTo(Status.UP));
      ada.withPropertyValues("quorate.password=wrong")
          .run(context ->
              assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                  .isEqualTo(Status.DOWN));
    }
  }

  @ParameterizedTest
  @CsvSource({"quorate", "defaults"})
  void the_indicator_can_be_switched_off(String name) {
    Contexts.starter()
        .withPropertyValues("management.health." + name + ".enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
  }
}
