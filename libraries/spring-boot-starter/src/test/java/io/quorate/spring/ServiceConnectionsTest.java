package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.QuorateServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig(QuorateAutoConfiguration.class)
@org.springframework.test.context.TestPropertySource(properties = "quorate.keyspace=tests")
@DirtiesContext
class ServiceConnectionsTest {
  @QuorateServiceConnection private static final QuorateServer SERVER = Contexts.SERVER;

  @Test
  void a_field_gives_the_server_which_gets_the_keyspace(@Autowired EtcdClient client) {
    assertThat(client.endpoint()).isEqualTo(SERVER.endpoint());
    assertThat(client.get(Bytes.utf8("key"), ReadLevel.LINEARIZABLE).keyValues()).isEmpty();
  }

  @Nested
  class Inside {
    @Test
    void the_field_of_the_enclosing_class_counts(@Autowired QuorateServer server) {
      assertThat(server).isSameAs(SERVER);
    }
  }

  @QuorateServiceConnection
  private static final class OnClass {}

  @Test
  void a_class_gets_a_server_that_ends_with_the_context() {
    ContextCustomizer customizer = customizer(OnClass.class);
    assertThat(customizer).isEqualTo(customizer(OnClass.class));
    List<QuorateServer> started = new ArrayList<>();
    Contexts.starter()
        .withInitializer(context -> customizer.customizeContext(context, null))
        .run(context -> {
          started.add(context.getBean(QuorateServer.class));
          assertThat(context.getBean(EtcdClient.class).endpoint())
              .isEqualTo(started.get(0).endpoint());
        });
    assertThatThrownBy(started.get(0)::leader).hasMessageContaining("closed");
  }

  private static final class NotStatic {
    @QuorateServiceConnection final QuorateServer server = SERVER;
  }

  @QuorateServiceConnection
  private static final class Twice {
    @QuorateServiceConnection static final QuorateServer OTHER = SERVER;
  }

  @Test
  void a_misplaced_annotation_is_refused() {
    assertThatThrownBy(() -> customizer(NotStatic.class)).hasMessageContaining("a static field");
    assertThatThrownBy(() -> customizer(Twice.class)).hasMessageContaining("more than one");
    assertThat(customizer(String.class)).isNull();
  }

  private static ContextCustomizer customizer(Class<?> test) {
    return new ServiceConnections().createContextCustomizer(test, List.of());
  }
}
