package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.EtcdClient;
import org.apiguardian.api.API;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Provides the health indicator `quorate`.
@API(status = STABLE)
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnSingleCandidate(EtcdClient.class)
@ConditionalOnMissingBean(name = {"quorateHealthIndicator", "quorateHealthContributor"})
@ConditionalOnExpression(
    "${management.health.quorate.enabled:${management.health.defaults.enabled:true}}")
public final class QuorateHealthAutoConfiguration {
  private static final String BOOT_4 =
      "org.springframework.boot.health.contributor.HealthIndicator";

  QuorateHealthAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = BOOT_4)
  static final class Boot4 {
    @Bean
    HealthIndicator quorateHealthIndicator(EtcdClient client) {
      return () -> {
        ClusterHealth health = ClusterHealth.of(client);
        return Health.status(health.status()).withDetails(health.details()).build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnMissingClass(BOOT_4)
  static final class Boot3 {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator quorateHealthIndicator(
        EtcdClient client) {
      return () -> {
        ClusterHealth health = ClusterHealth.of(client);
        return org.springframework.boot.actuate.health.Health.status(health.status())
            .withDetails(health.details())
            .build();
      };
    }
  }
}
