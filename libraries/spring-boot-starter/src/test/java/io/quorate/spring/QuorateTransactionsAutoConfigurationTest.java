package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.jta.QuorateTransactions;
import io.quorate.jta.TransactionSettings;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration;
import org.springframework.boot.jms.XAConnectionFactoryWrapper;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizationAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class QuorateTransactionsAutoConfigurationTest {
  private final ApplicationContextRunner runner =
      Contexts.starter().withPropertyValues("quorate.transactions.enabled=true");

  @Entity(name = "Book")
  static class Book {
    @Id String title;

    Book() {}

    Book(String title) {
      this.title = title;
    }
  }

  @AutoConfigurationPackage
  static final class Shop {}

  @Test
  void hibernate_and_jms_commit_and_roll_back_together() {
    runner
        .withUserConfiguration(Shop.class)
        .withConfiguration(
            AutoConfigurations.of(
                ArtemisAutoConfiguration.class,
                DataSourceAutoConfiguration.class,
                DataSourceTransactionManagerAutoConfiguration.class,
                HibernateJpaAutoConfiguration.class,
                JmsAutoConfiguration.class,
                TransactionAutoConfiguration.class,
                XADataSourceAutoConfiguration.class))
        .withPropertyValues(
            "spring.jpa.hibernate.ddl-auto=create",
            "spring.artemis.mode=embedded",
            "spring.artemis.embedded.queues=orders",
            "spring.jms.template.receive-timeout=10s")
        .run(context -> {
          TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
          EntityManager books =
              SharedEntityManagerCreator.createSharedEntityManager(
                  context.getBean(EntityManagerFactory.class));
          JmsTemplate jms = context.getBean(JmsTemplate.class);
          for (String title : List.of("returned", "bought")) {
            transaction.executeWithoutResult(status -> {
              books.persist(new Book(title));
              jms.convertAndSend("orders", title);
              if (title.equals("returned")) {
                books.flush();
                status.setRollbackOnly();
              }
            });
          }

          assertThat(context.getBean(QuorateTransactions.class).statistics().committed()).isOne();
          assertThat(
                  new JdbcTemplate(context.getBean(DataSource.class))
                      .queryForList("select title from Book", String.class))
              .containsExactly("bought");
          assertThat(jms.receiveAndConvert("orders")).isEqualTo("bought");

          assertThatThrownBy(() -> context.getBean(XADataSourceWrapper.class).wrapDataSource(null))
              .hasMessageContaining("needs its own name");
          assertThatThrownBy(() ->
                  context.getBean(XAConnectionFactoryWrapper.class).wrapConnectionFactory(null))
              .hasMessageContaining("needs its own name");
        });
  }

  @Test
  void the_objects_of_jakarta_are_beans_and_the_properties_of_spring_apply() {
    runner
        .withConfiguration(
            AutoConfigurations.of(TransactionManagerCustomizationAutoConfiguration.class))
        .withPropertyValues("spring.transaction.default-timeout=7s")
        .run(context -> {
          assertThat(context.getBean(JtaTransactionManager.class).getDefaultTimeout()).isEqualTo(7);
          context.getBean(UserTransaction.class).begin();
          assertThat(context.getBean(TransactionSynchronizationRegistry.class).getTransactionKey())
              .isNotNull();
          context.getBean(TransactionManager.class).rollback();
        });
  }

  @Test
  void another_manager_or_a_property_switches_everything_off() {
    for (ApplicationContextRunner off :
        List.of(
            runner.withBean(
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(new SimpleDriverDataSource())),
            runner.withPropertyValues("spring.jta.enabled=false"),
            runner.withPropertyValues("quorate.transactions.enabled=false"))) {
      off.run(context ->
          assertThat(context)
              .doesNotHaveBean(QuorateTransactions.class)
              .doesNotHaveBean(JtaTransactionManager.class)
              .doesNotHaveBean(XADataSourceWrapper.class)
              .doesNotHaveBean(XAConnectionFactoryWrapper.class));
    }
  }

  @Test
  void the_settings_have_the_defaults_of_the_manager_and_the_name_of_the_application() {
    MockEnvironment environment = new MockEnvironment();
    TransactionSettings defaults = TransactionSettings.of(Contexts.SERVER.endpoints());
    assertThat(settings(environment)).isEqualTo(defaults);
    assertThat(settings(environment.withProperty("spring.application.name", "shop")))
        .isEqualTo(defaults.withApplication("shop"));
    assertThatThrownBy(
            () -> settings(environment.withProperty("spring.application.name", "my shop")))
        .hasMessageContaining("quorate.transactions.application");
    assertThat(
            settings(
                environment
                    .withProperty("quorate.transactions.application", "own")
                    .withProperty("quorate.transactions.takeover", "3s")))
        .isEqualTo(defaults.withApplication("own").withTakeover(Duration.ofSeconds(3)));
  }

  private static TransactionSettings settings(MockEnvironment environment) {
    var jta =
        Binder.get(environment).bindOrCreate("quorate", QuorateProperties.class).transactions();
    return QuorateTransactionsAutoConfiguration.settings(
        Contexts.SERVER.endpoints(), jta, environment);
  }
}
