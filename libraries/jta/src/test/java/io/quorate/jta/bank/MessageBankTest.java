package io.quorate.jta.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SystemTest;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// ActiveMQ Artemis, PostgreSQL, and a database behind MySQL's driver take part in each
/// transaction, while they and the application are killed. Nothing but the transactions prevents
/// duplicates.
@SystemTest
@CampaignTest
@Timeout(600)
class MessageBankTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private static final int ROUNDS = 9;
  private static final int TRANSFERS_PER_ROUND = 150;

  private final String url = "tcp://127.0.0.1:" + FreePorts.find(1).getFirst();
  private final List<Process> processes = new ArrayList<>();

  /// The logs of the processes stay there if the test fails.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AfterEach
  void stop() {
    processes.forEach(each -> each.destroyForcibly().onExit().join());
  }

  private Process start(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow", // Artemis needs it to read its journal
                "-cp",
                System.getProperty("java.class.path"),
                MessageBank.class.getName()));
    command.addAll(List.of(arguments));
    processes.add(Child.of(command).appendLog(folder.resolve(arguments[0] + ".log")).start());
    return processes.getLast();
  }

  @Test
  void each_transfer_is_booked_exactly_once() throws Exception {
    try (PostgresServer debits = PostgresServer.open();
        MariaDbServer credits = MariaDbServer.open()) {
      debits.execute("create table bookings (transfer int)");
      credits.execute("create table bookings (transfer int)");
      String[] broker = {"broker", url, folder.toString()};
      String[] application = {
        "application",
        url,
        CLUSTER.endpoint().toString(),
        debits.url(debits.port()),
        credits.url(credits.port()).replace(":mariadb:", ":mysql:")
      };
      Process brokerProcess = start(broker);
      Process applicationProcess = start(application);
      for (int round = 0; round < ROUNDS; round++) {
        int first = round * TRANSFERS_PER_ROUND;
        send(first);
        awaitBookings(debits, first + TRANSFERS_PER_ROUND / 10);
        switch (round % 3) {
          case 0 -> {
            applicationProcess.destroyForcibly().waitFor();
            applicationProcess = start(application);
          }
          case 1 -> {
            brokerProcess.destroyForcibly().waitFor();
            brokerProcess = start(broker);
          }
          default -> {
            credits.kill();
            credits.start();
          }
        }
        awaitBookings(debits, first + TRANSFERS_PER_ROUND / 2);
      }

      List<String> all =
          IntStream.range(0, ROUNDS * TRANSFERS_PER_ROUND).mapToObj(String::valueOf).toList();
      for (DatabaseServer each : List.of(debits, credits)) {
        awaitBookings(each, all.size());
        assertThat(each.execute("select transfer from bookings order by transfer")).isEqualTo(all);
      }
    }
  }

  private void send(int first) {
    try (ActiveMQConnectionFactory factory =
            new ActiveMQConnectionFactory(url + "?initialConnectAttempts=300&retryInterval=200");
        JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
      for (int i = first; i < first + TRANSFERS_PER_ROUND; i++) {
        context.createProducer().send(context.createQueue(MessageBank.QUEUE), String.valueOf(i));
      }
      context.commit();
    }
  }

  private void awaitBookings(DatabaseServer database, int count) {
    var _ =
        LocalCluster.await(
            count + " bookings",
            Duration.ofSeconds(90),
            () ->
                Optional.of(database.execute("select distinct transfer from bookings").size())
                    .filter(found -> found >= count));
  }
}
