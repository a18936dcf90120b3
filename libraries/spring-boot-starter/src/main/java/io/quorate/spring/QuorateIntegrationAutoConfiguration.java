package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.EtcdClient;
import org.apiguardian.api.API;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/// Provides Spring Integration's locks and leader events.
@API(status = STABLE)
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.integration.support.locks.LockRegistry")
@ConditionalOnSingleCandidate(EtcdClient.class)
@EnableConfigurationProperties(QuorateProperties.class)
public final class QuorateIntegrationAutoConfiguration {
  QuorateIntegrationAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  QuorateLockRegistry quorateLockRegistry(EtcdClient client, QuorateProperties properties) {
    return new QuorateLockRegistry(client, properties.locks().prefix(), properties.locks().ttl());
  }

  /// @param client makes Spring close the client after the resignation
  @Bean(Resignation.BEAN)
  @ConditionalOnProperty("quorate.leader.role")
  Resignation quorateResignation(EtcdClient client, ConfigurableApplicationContext context) {
    return new Resignation(context);
  }

  @Bean
  @ConditionalOnProperty("quorate.leader.role")
  @ConditionalOnMissingBean(
      type = "org.springframework.integration.support.leader.LockRegistryLeaderInitiator")
  LeaderInitiator quorateLeaderInitiator(
      EtcdClient client,
      QuorateProperties properties,
      ApplicationEventPublisher events,
      Resignation resignation) {
    return new LeaderInitiator(client, properties.leader(), events, resignation);
  }
}
