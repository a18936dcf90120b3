package io.quorate.spring;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// Calls `QuorateServer` by reflection, because libraries do not depend on the modules for tests.
final class TestServer {
  static final String CLASS = "io.quorate.testkit.QuorateServer";

  private TestServer() {}

  static Class<?> type() {
    try {
      return ClassUtils.forName(CLASS, null);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "a server for tests needs the dependency io.quorate:quorate-testkit", e);
    }
  }

  static Object start(int nodes) {
    Method start = ClassUtils.getMethod(type(), "start", int.class, String[].class);
    return Objects.requireNonNull(ReflectionUtils.invokeMethod(start, null, nodes, new String[0]));
  }

  /// Creates the keyspace of the properties, which a new server lacks.
  static QuorateConnectionDetails connect(Object server, QuorateProperties properties) {
    EtcdClient client = (EtcdClient) get(server, "client");
    String keyspace = properties.keyspace();
    if (keyspace != null
        && client.keyspaces().stream().noneMatch(each -> each.name().equals(keyspace))) {
      client.createKeyspace(keyspace);
    }
    List<Endpoint> nodes =
        ((List<?>) get(server, "endpoints")).stream().map(Endpoint.class::cast).toList();
    return () -> nodes;
  }

  private static Object get(Object server, String method) {
    return Objects.requireNonNull(
        ReflectionUtils.invokeMethod(ClassUtils.getMethod(type(), method), server));
  }
}
