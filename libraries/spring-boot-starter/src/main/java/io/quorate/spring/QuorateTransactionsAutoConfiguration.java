package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import io.quorate.jta.QuorateTransactions;
import io.quorate.jta.TransactionSettings;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.apiguardian.api.API;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.jms.XAConnectionFactoryWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.UserTransactionAdapter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// Makes [QuorateTransactions] the transaction manager of the application. Spring Boot then builds
/// its data source and its JMS connection factory with XA, and gives the manager to Hibernate.
///
/// With another manager nothing of this applies, because resources that are wrapped for this one
/// would silently stay outside of the other's transactions.
@API(status = STABLE)
@AutoConfiguration(
    after = QuorateAutoConfiguration.class,
    beforeName = {
      // Spring Boot 3
      "org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration",
      "org.springframework.boot.autoconfigure.jdbc.XADataSourceAutoConfiguration",
      "org.springframework.boot.autoconfigure.jms.activemq.ActiveMQAutoConfiguration",
      "org.springframework.boot.autoconfigure.jms.artemis.ArtemisAutoConfiguration",
      "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
      "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration",
      "org.springframework.boot.autoconfigure.transaction.jta.JtaAutoConfiguration",
      // Spring Boot 4
      "org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration",
      "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration",
      "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
      "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
      "org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration",
      "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration",
      "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration"
    })
@ConditionalOnClass(
    name = {
      "io.quorate.jta.QuorateTransactions",
      "org.springframework.transaction.jta.JtaTransactionManager"
    })
@ConditionalOnProperty(
    name = {"spring.jta.enabled", "quorate.transactions.enabled"},
    matchIfMissing = true)
@ConditionalOnBean(QuorateAutoConfiguration.Nodes.class)
@ConditionalOnMissingBean(
    type = {
      "jakarta.transaction.TransactionManager",
      "org.springframework.transaction.PlatformTransactionManager"
    })
public final class QuorateTransactionsAutoConfiguration {
  /// They apply the properties `spring.transaction.*`.
  private static final List<String> CUSTOMIZERS =
      List.of(
          "org.springframework.boot.autoconfigure.transaction.TransactionManagerCustomizers",
          "org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizers");

  QuorateTransactionsAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  QuorateTransactions quorateTransactions(
      QuorateAutoConfiguration.Nodes nodes, QuorateProperties properties, Environment environment) {
    return QuorateTransactions.connect(
        settings(nodes.endpoints(), properties.transactions(), environment));
  }

  /// All applications have the same default names for their resources, so the name of the
  /// application must keep them apart.
  static TransactionSettings settings(
      List<Endpoint> endpoints, QuorateProperties.Jta jta, Environment environment) {
    String application =
        Objects.requireNonNullElse(
            jta.application(), environment.getProperty("spring.application.name", ""));
    try {
      return new TransactionSettings(
          endpoints,
          jta.timeout(),
          jta.commitTimeout(),
          jta.takeover(),
          jta.connections(),
          jta.awaitDatabases(),
          application,
          jta.retention());
    } catch (IllegalArgumentException e) {
      throw QuorateProperties.invalid(
          "transactions.application",
          application,
          e.getMessage() + " (the default is spring.application.name)");
    }
  }

  @Bean
  TransactionManager quorateTransactionManager(QuorateTransactions transactions) {
    return transactions.transactionManager();
  }

  /// The bean above has this type, too, but Spring knows that only when it has created it.
  @Bean
  @Primary
  UserTransaction quorateUserTransaction(QuorateTransactions transactions) {
    return new UserTransactionAdapter(transactions.transactionManager());
  }

  @Bean
  TransactionSynchronizationRegistry quorateSynchronizationRegistry(
      QuorateTransactions transactions) {
    return transactions.synchronizationRegistry();
  }

  @Bean
  JtaTransactionManager transactionManager(
      QuorateTransactions transactions, ListableBeanFactory beans) {
    var manager =
        new JtaTransactionManager(
            transactions.userTransaction(), transactions.transactionManager());
    manager.setTransactionSynchronizationRegistry(transactions.synchronizationRegistry());
    for (String name : CUSTOMIZERS) {
      if (ClassUtils.isPresent(name, null)) {
        Class<?> type = ClassUtils.resolveClassName(name, null);
        Method customize =
            ClassUtils.getMethod(
                type, "customize", org.springframework.transaction.TransactionManager.class);
        beans
            .getBeanProvider(type)
            .ifAvailable(all -> ReflectionUtils.invokeMethod(customize, all, manager));
      }
    }
    return manager;
  }

  @Bean
  @ConditionalOnClass(name = "org.springframework.jdbc.core.JdbcTemplate")
  @ConditionalOnProperty(name = ResourceCheck.PROPERTY, matchIfMissing = true)
  ResourceCheck quorateDataSourceCheck(ListableBeanFactory beans) {
    return new ResourceCheck(() -> DataSourceCheck.problem(beans));
  }

  @Bean
  @ConditionalOnClass(name = {"jakarta.jms.Message", "org.springframework.jms.core.JmsTemplate"})
  @ConditionalOnProperty(name = ResourceCheck.PROPERTY, matchIfMissing = true)
  ResourceCheck quorateListenerCheck(ListableBeanFactory beans) {
    return new ResourceCheck(() -> ListenerCheck.problem(beans));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.jdbc.XADataSourceWrapper")
  static final class Jdbc {
    /// A name must mean the same database for ever, so it cannot depend on the order of the calls.
    @Bean
    @ConditionalOnMissingBean
    XADataSourceWrapper quorateDataSourceWrapper(
        QuorateTransactions transactions, QuorateProperties properties) {
      AtomicBoolean isUsed = new AtomicBoolean();
      return source -> {
        if (isUsed.get()) {
          throw new IllegalStateException(
              "each further data source needs its own name: use QuorateTransactions.dataSource");
        }
        DataSource wrapped =
            transactions.dataSource(properties.transactions().dataSourceName(), source);
        isUsed.set(true);
        return wrapped;
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {
        "jakarta.jms.XAConnectionFactory",
        "org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory",
        "org.springframework.boot.jms.XAConnectionFactoryWrapper"
      })
  static final class Jms {
    @Bean
    @ConditionalOnMissingBean(XAConnectionFactoryWrapper.class)
    BrokerPool quorateBrokerPool(QuorateTransactions transactions, QuorateProperties properties) {
      return new BrokerPool(transactions, properties.transactions().brokerName());
    }

    @Bean
    @ConditionalOnMissingBean
    XAConnectionFactoryWrapper quorateConnectionFactoryWrapper(BrokerPool pool) {
      return pool::connect;
    }
  }
}
