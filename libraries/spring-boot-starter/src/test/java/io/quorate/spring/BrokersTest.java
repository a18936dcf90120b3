package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Session;
import jakarta.transaction.UserTransaction;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration;
import org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.jta.JtaTransactionManager;

/// The transaction manager takes no guarantee away from an application with JMS.
class BrokersTest {
  private static final String CLASSIC =
      "vm://localhost?broker.persistent=false&broker.useJmx=false";

  static final class FailsOnce {
    private final CountDownLatch deliveries = new CountDownLatch(2);

    @JmsListener(destination = "orders")
    void receive(String order) {
      deliveries.countDown();
      if (deliveries.getCount() > 0) {
        throw new IllegalStateException("the first delivery of " + order + " fails");
      }
    }
  }

  private static ApplicationContextRunner application(Class<?> broker) {
    return Contexts.starter()
        .withConfiguration(AutoConfigurations.of(broker, JmsAutoConfiguration.class))
        .withBean(FailsOnce.class)
        .withPropertyValues(
            "quorate.transactions.enabled=true",
            "spring.activemq.broker-url=" + CLASSIC,
            "spring.artemis.mode=embedded",
            "spring.artemis.embedded.queues=orders,letters",
            "spring.jms.listener.receive-timeout=100ms",
            "spring.jms.template.receive-timeout=30s");
  }

  private static void assertRedelivers(ApplicationContext context) throws InterruptedException {
    context.getBean(JmsTemplate.class).convertAndSend("orders", "a book");
    assertThat(context.getBean(FailsOnce.class).deliveries.await(30, TimeUnit.SECONDS)).isTrue();
  }

  private static void assertIsRefused(ApplicationContextRunner application, String remedy) {
    application.run(context ->
        assertThat(context)
            .getFailure()
            .rootCause()
            .hasMessageContainingAll("listener of orders", remedy));
  }

  @ParameterizedTest
  @ValueSource(classes = {ArtemisAutoConfiguration.class, ActiveMQAutoConfiguration.class})
  void a_session_is_ordinary_outside_a_transaction_and_joins_within_one(Class<?> broker) {
    application(broker)
        .run(context -> {
          assertRedelivers(context);
          try (Connection connection =
              context.getBean(ConnectionFactory.class).createConnection()) {
            UserTransaction transaction = context.getBean(UserTransaction.class);
            transaction.begin();
            send(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), "rolled back by JTA");
            transaction.rollback();

            Session local = connection.createSession(true, Session.SESSION_TRANSACTED);
            send(local, "rolled back locally");
            local.rollback();
            send(local, "committed");
            local.commit();
          }
          assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("letters"))
              .isEqualTo("committed");
        });
  }

  private static void send(Session session, String text) throws Exception {
    session.createProducer(session.createQueue("letters")).send(session.createTextMessage(text));
  }

  @Test
  void without_the_pool_a_listener_needs_a_transacted_session() {
    ApplicationContextRunner withoutPool =
        application(ArtemisAutoConfiguration.class)
            .withClassLoader(new FilteredClassLoader("org.messaginghub"));
    assertIsRefused(withoutPool, "pooled-jms");
    withoutPool
        .withPropertyValues("spring.jms.listener.session.transacted=true")
        .run(BrokersTest::assertRedelivers);
  }

  @Test
  void a_listener_with_an_ordinary_factory_of_the_application_is_refused() {
    assertIsRefused(
        application(ActiveMQAutoConfiguration.class)
            .withBean(ConnectionFactory.class, () -> new ActiveMQConnectionFactory(CLASSIC)),
        "let Spring Boot build");
  }

  static final class Caching {
    @Bean
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
        ConnectionFactory connections, JtaTransactionManager manager) {
      var listeners = new DefaultJmsListenerContainerFactory();
      listeners.setConnectionFactory(connections);
      listeners.setTransactionManager(manager);
      listeners.setCacheLevelName("CACHE_SESSION");
      return listeners;
    }
  }

  @Test
  void a_listener_that_caches_its_session_is_refused() {
    assertIsRefused(
        application(ArtemisAutoConfiguration.class).withUserConfiguration(Caching.class),
        "CACHE_NONE");
  }
}
