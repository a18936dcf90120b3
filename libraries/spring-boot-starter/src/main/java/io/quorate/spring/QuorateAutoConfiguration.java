package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import io.grpc.ClientInterceptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.ClientMetrics;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Provides an [EtcdClient], which connects with its first request.
@API(status = STABLE)
@AutoConfiguration
@EnableConfigurationProperties(QuorateProperties.class)
public final class QuorateAutoConfiguration {
  QuorateAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  QuorateConnectionDetails quorateConnectionDetails(QuorateProperties properties) {
    return properties.connectionDetails();
  }

  @Bean
  Nodes quorateNodes(
      QuorateConnectionDetails details,
      QuorateProperties properties,
      ObjectProvider<ClientInterceptor> beans,
      @QuorateInterceptor ObjectProvider<ClientInterceptor> marked,
      ObjectProvider<Metrics> metrics) {
    Stream<ClientInterceptor> chosen =
        (properties.allInterceptors() ? beans : marked).orderedStream();
    Stream<ClientInterceptor> meters =
        metrics.stream().flatMap(each -> each.interceptors().stream());
    List<ClientInterceptor> interceptors =
        new ArrayList<>(Stream.concat(chosen, meters).distinct().toList());
    Collections.reverse(interceptors); // gRPC runs the last one first
    ClientInterceptor[] all = interceptors.toArray(ClientInterceptor[]::new);
    return new Nodes(details.endpoints().stream().map(node -> node.withInterceptors(all)).toList());
  }

  @Bean
  @ConditionalOnMissingBean
  EtcdClient quorateClient(Nodes nodes, QuorateProperties properties) {
    EtcdClient client = EtcdClient.of(nodes.endpoints(), properties.timeout());
    return properties.keyspace() == null ? client : client.inKeyspace(properties.keyspace());
  }

  /// The endpoints with all interceptors, for the client and the transaction manager.
  record Nodes(List<Endpoint> endpoints) {}

  /// Is no interceptor itself, or other gRPC clients of the application might pick it up.
  record Metrics(List<ClientInterceptor> interceptors) {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static final class Micrometer {
    /// A [ClientMetrics] bean needs no mark, because it serves no other client.
    @Bean
    Metrics quorateMetrics(
        ObjectProvider<ClientMetrics> beans, ObjectProvider<MeterRegistry> registry) {
      List<ClientInterceptor> interceptors = new ArrayList<>(beans.orderedStream().toList());
      if (interceptors.isEmpty()) {
        registry.ifUnique(meters -> interceptors.add(new ClientMetrics(meters)));
      }
      return new Metrics(interceptors);
    }
  }

  /// Spring registers the beans of nested classes first, so this wins over the properties.
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = TestServer.CLASS)
  @ConditionalOnBean(type = TestServer.CLASS)
  static final class Tests {
    @Bean
    @ConditionalOnMissingBean
    QuorateConnectionDetails quorateServerConnectionDetails(
        ConfigurableListableBeanFactory beans, QuorateProperties properties) {
      var server = beans.resolveNamedBean(TestServer.type());
      // Then the server is closed after its clients.
      beans.registerDependentBean(server.getBeanName(), "quorateServerConnectionDetails");
      return TestServer.connect(server.getBeanInstance(), properties);
    }
  }
}
