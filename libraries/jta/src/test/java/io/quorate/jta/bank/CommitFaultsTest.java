package io.quorate.jta.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.jta.TransactionSettings;
import io.quorate.jta.bank.CommitFaults.Result;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.CampaignTest;
import org.junit.jupiter.api.Test;

final class CommitFaultsTest {
  private static final Result COMMITTED = new Result("committed", true, true, 0, 0);

  @Test
  @CampaignTest
  void faults_between_prepare_and_commit_change_both_databases_or_none() throws Exception {
    try (QuorateServer cluster = QuorateServer.start();
        DatabaseServer first = PostgresServer.open();
        DatabaseServer postgres = PostgresServer.open();
        DatabaseServer mariadb = MariaDbServer.open();
        BankManager manager =
            new QuorateBank(TransactionSettings.of(QuorateBank.endpoints(cluster)));
        CommitFaults faults = new CommitFaults(manager, first, postgres, mariadb)) {
      assertThat(faults.sessionEnded()).isEqualTo(COMMITTED);
      assertThat(faults.connectionHalfOpen()).isEqualTo(COMMITTED);
      assertThat(faults.readOnly()).isEqualTo(new Result("committed", true, false, 0, 0));
      assertThat(faults.prepareRefused())
          .isEqualTo(new Result("RollbackException", false, false, 0, 0));
      // The manager cannot repair this, but it has to report it.
      assertThat(faults.rolledBackByAdministrator())
          .isEqualTo(new Result("HeuristicMixedException", true, false, 0, 0));
    }
  }
}
