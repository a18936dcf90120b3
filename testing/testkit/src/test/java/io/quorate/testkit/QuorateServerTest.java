package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

class QuorateServerTest {
  private static final Bytes KEY = Bytes.utf8("key");

  /// JUnit calls the extension that was registered last first.
  @Order(1)
  @RegisterExtension
  static final AfterAllCallback CLOSED =
      context -> {
        if (context.getRequiredTestClass().equals(QuorateServerTest.class)) {
          assertThatThrownBy(QuorateServerTest.SERVER::leader)
              .hasMessage("this server was closed; start another one");
        }
      };

  @Order(2)
  @RegisterExtension
  static final QuorateServer SERVER = QuorateServer.start();

  @BeforeEach
  void reset() {
    SERVER.reset();
  }

  private static void put(EtcdClient client, String value) {
    assertThat(client.put(KEY, Bytes.utf8(value))).isInstanceOf(Outcome.Done.class);
  }

  private static List<String> values(EtcdClient client) {
    return client.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE).keyValues().stream()
        .map(each -> each.value().toUtf8())
        .toList();
  }

  @Test
  void a_test_starts_without_keys() {
    put(SERVER.client(), "a");
    var _ = SERVER.client().createKeyspace("orders");
    EtcdClient orders = SERVER.client().inKeyspace("orders");
    put(orders, "b");
    SERVER.reset();
    assertThat(values(SERVER.client())).isEmpty();
    assertThat(values(orders)).isEmpty();
  }

  @Test
  void a_killed_node_keeps_its_data_and_its_address() {
    put(SERVER.client(), "a");
    QuorateNode node = SERVER.leader();
    node.kill();
    assertThat(SERVER.client().put(KEY, Bytes.utf8("b"))).isInstanceOf(Outcome.Failed.class);
    node.start();
    assertThat(values(SERVER.client())).containsExactly("a");
  }

  @Test
  void wrong_use_is_explained() {
    QuorateNode node = SERVER.leader();
    assertThatThrownBy(node::start).hasMessage("node1 runs already");
    assertThatThrownBy(node::isolate).hasMessage("a single node cannot be isolated: use start(3)");
  }

  @Test
  void classes_that_inherit_the_field_get_an_empty_server_at_the_same_address() {
    try (JUnitServer shared = new JUnitServer(1, List.of())) {
      URI address = shared.uri();
      shared.begin();
      put(shared.client(), "a");
      shared.end();
      assertThatThrownBy(shared::reset).hasMessageContaining("closed");
      shared.begin();
      assertThat(values(shared.client())).isEmpty();
      assertThat(shared.uri()).isEqualTo(address);
    }
  }

  @Test
  void the_server_can_be_used_without_junit() throws ClassNotFoundException {
    String name = QuorateServer.class.getName();
    assertThat(Class.forName(name, true, new WithoutJUnit())).isNotSameAs(QuorateServer.class);
  }

  /// Loads the test kit again, as if JUnit were not on the class path.
  private static final class WithoutJUnit extends ClassLoader {
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("org.junit.")) {
        throw new ClassNotFoundException(name);
      }
      return name.startsWith("io.quorate.testkit.") ? define(name) : super.loadClass(name, resolve);
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      String file = "/" + name.replace('.', '/') + ".class";
      try (InputStream in = QuorateServerTest.class.getResourceAsStream(file)) {
        byte[] code = Objects.requireNonNull(in).readAllBytes();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  /// JUnit tells the server about the end of each nested class.
  @Nested
  class OneNestedClass {
    @Test
    void uses_the_same_server() {
      put(SERVER.client(), "a");
    }
  }

  @Nested
  class AnotherNestedClass {
    @Test
    void uses_the_same_server() {
      put(SERVER.client(), "a");
    }
  }
}
