package io.quorate.spring.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.jta.database.PgBouncer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.SystemTest;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Two instances of a Spring Boot application with Flyway, PostgreSQL behind PgBouncer, a broker
/// and a scheduled job of the leader.
@SystemTest
@CampaignTest
class OrdersApplicationTest {
  private static final int BACKLOG = 50;

  private final String brokerUrl = "tcp://127.0.0.1:" + LocalCluster.freePorts(1).getFirst();
  private final List<Process> instances = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path logs;

  @AutoClose private QuorateServer cluster;
  @AutoClose private PostgresServer database;
  @AutoClose private PgBouncer pooler;

  @AutoClose("stop")
  private ActiveMQServer broker;

  @BeforeEach
  void startServers() throws Exception {
    cluster = QuorateServer.start();
    database = PostgresServer.open();
    pooler = PgBouncer.open(database);
    ConfigurationImpl settings = new ConfigurationImpl();
    settings.setBrokerInstance(logs.toFile());
    settings.setSecurityEnabled(false).addAcceptorConfiguration("clients", brokerUrl);
    broker = ActiveMQServers.newActiveMQServer(settings, false);
    broker.start();
  }

  @AfterEach
  void killInstances() {
    instances.forEach(instance -> instance.destroyForcibly().onExit().join());
  }

  @Test
  void sigterm_under_load_loses_nothing_and_runs_nothing_twice() throws Exception {
    try (var factory = new ActiveMQConnectionFactory(brokerUrl);
        JMSContext queues = factory.createContext()) {
      Process first = start("first");
      await("the migration", () -> count("pg_tables where tablename = 'jobs'") == 1);
      await("the first job", () -> count("jobs") == 1);
      Process second = start("second");
      await(
          "six listeners",
          () ->
              broker.locateQueue("orders") != null
                  && broker.locateQueue("orders").getConsumerCount() == 6);
      sendUntil(
          queues,
          "orders at both",
          () ->
              count("orders where instance = 'first'") > 20
                  && count("orders where instance = 'second'") > 20);

      first.destroy();
      sendUntil(queues, "the handover", () -> !first.isAlive() && count("jobs") >= 3);
      // No instance is left to recover what this one might leave behind.
      second.destroy();
      sendUntil(queues, "the last exit", () -> !second.isAlive());

      assertThat(database.prepared()).isEmpty();
      assertThat(broker.getResourceManager().getPreparedTransactions()).isEmpty();
      assertThat(database.execute("select event from jobs order by position"))
          .containsExactly("first begins", "first ends", "second begins", "second ends");
      List<String> booked = database.execute("select number from orders");
      assertThat(drain(queues, "receipts")).containsExactlyInAnyOrderElementsOf(booked);
      assertThat(Stream.concat(booked.stream(), drain(queues, "orders").stream()))
          .containsExactlyInAnyOrderElementsOf(sent);
    }
  }

  private Process start(String name) throws IOException {
    Process instance =
        Child.java(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                OrdersApplication.class.getName(),
                "--spring.application.name=orders",
                "--spring.datasource.url=" + pooler.url(pooler.port()),
                "--spring.artemis.mode=native",
                "--spring.artemis.embedded.enabled=false",
                "--spring.artemis.broker-url=" + brokerUrl + "?consumerWindowSize=0",
                "--quorate.endpoints=" + cluster.uri(),
                "--quorate.leader.role=jobs",
                "--quorate.leader.id=" + name)
            .log(logs.resolve(name + ".log"))
            .start();
    instances.add(instance);
    return instance;
  }

  private void sendUntil(JMSContext queues, String what, BooleanSupplier condition) {
    await(
        what,
        () -> {
          for (int limit = count("orders") + BACKLOG; sent.size() < limit; ) {
            sent.add(Integer.toString(sent.size()));
            queues.createProducer().send(queues.createQueue("orders"), sent.getLast());
          }
          return condition.getAsBoolean();
        });
  }

  private static List<String> drain(JMSContext queues, String queue) {
    try (JMSConsumer consumer = queues.createConsumer(queues.createQueue(queue))) {
      return Stream.generate(() -> consumer.receiveBodyNoWait(String.class))
          .takeWhile(body -> body != null)
          .toList();
    }
  }

  private int count(String rows) {
    return Integer.parseInt(database.execute("select count(*) from " + rows).getFirst());
  }

  private void await(String what, BooleanSupplier condition) {
    var _ =
        LocalCluster.await(
            what + " (logs: " + logs + ")",
            () -> {
              boolean isAnyAlive = instances.stream().anyMatch(Process::isAlive);
              if (condition.getAsBoolean()) {
                return Optional.of(true);
              }
              assertThat(isAnyAlive)
                  .as("an instance runs until %s (logs: %s)", what, logs)
                  .isTrue();
              return Optional.empty();
            });
  }
}
