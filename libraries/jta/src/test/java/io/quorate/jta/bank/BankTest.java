package io.quorate.jta.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.jta.bank.BankTrial.Fault;
import io.quorate.jta.bank.BankTrial.Verdict;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.QuorateNode;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SystemTest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

@SystemTest
final class BankTest {
  private static final int FAULTS = 20 * Effort.timeFactor();

  private static final int CLIENTS = 8;
  private static final int TRANSFERS = 10;

  @Test
  void a_killed_application_and_a_lost_answer_leave_no_transfer_half_done() {
    try (QuorateServer cluster = QuorateServer.start();
        DatabaseServer first = PostgresServer.open();
        DatabaseServer second = PostgresServer.open();
        BankTrial trial = trial(cluster, first, second)) {
      trial.startApplication();
      trial.awaitTransfers(TRANSFERS);
      trial.inject(Fault.ANSWER_TO_COMMIT_LOST, 1);
      trial.inject(Fault.APPLICATION_KILLED_AT_COMMIT, 0);
      assertThat(trial.finish()).isEqualTo(Verdict.CORRECT);
    }
  }

  @Test
  @CampaignTest
  void no_transfer_is_half_done_while_everything_fails() {
    long seed = Effort.firstSeed(System.nanoTime());
    Random random = new Random(seed);
    try (QuorateServer cluster = QuorateServer.start(3);
        DatabaseServer first = PostgresServer.open("idle_in_transaction_session_timeout=2s");
        DatabaseServer second =
            MariaDbServer.open("idle_transaction_timeout=2", "innodb_lock_wait_timeout=2");
        BankTrial trial = trial(cluster, first, second)) {
      trial.startApplication();
      for (int i = 0; i < FAULTS; i++) {
        trial.awaitTransfers(TRANSFERS);
        int choice = random.nextInt(Fault.values().length + 1);
        int database = random.nextInt(2);
        if (choice < Fault.values().length) {
          System.out.println(i + " " + Fault.values()[choice] + " " + database + " " + trial);
          trial.inject(Fault.values()[choice], database);
        } else {
          QuorateNode node = cluster.nodes().get(random.nextInt(3));
          System.out.println(i + " " + node + " killed");
          node.kill();
          trial.awaitTransfers(TRANSFERS);
          node.start();
        }
      }
      assertThat(trial.finish()).as("seed %d, %s", seed, trial).isEqualTo(Verdict.CORRECT);
    }
  }

  private static BankTrial trial(
      QuorateServer cluster, DatabaseServer first, DatabaseServer second) {
    return new BankTrial(
        QuorateBank.class.getName(),
        QuorateBank.endpoints(cluster),
        CLIENTS,
        List.of(first, second));
  }
}
