package io.quorate.bench.transactions;

import io.quorate.jta.bank.BankTrial;
import io.quorate.jta.bank.BankTrial.Fault;
import io.quorate.jta.bank.QuorateBank;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.QuorateServer;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;

/// Runs a bank while its application, databases and connections fail, and prints what is left.
final class Trial {
  private static final int CLIENTS = 8;
  private static final int TRANSFERS = 10;

  private Trial() {}

  /// @param arguments the name of the manager, the number of faults, and their seed
  public static void main(String[] arguments) throws Exception {
    Managers manager = Managers.parse(arguments[0]);
    Random random = new Random(Long.parseLong(arguments[2]));
    try (QuorateServer cluster = QuorateServer.start();
        DatabaseServer first = PostgresServer.open("idle_in_transaction_session_timeout=2s");
        DatabaseServer second =
            MariaDbServer.open("idle_transaction_timeout=2", "innodb_lock_wait_timeout=2")) {
      String location =
          manager == Managers.QUORATE
              ? QuorateBank.endpoints(cluster)
              : Files.createTempDirectory("transactions").toString();
      try (BankTrial trial =
          new BankTrial(
              manager.application().getName(), location, CLIENTS, List.of(first, second))) {
        trial.startApplication();
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
          trial.awaitTransfers(TRANSFERS);
          trial.inject(Fault.values()[random.nextInt(Fault.values().length)], random.nextInt(2));
        }
        System.out.println("%s: %s, reported: %s".formatted(manager, trial.finish(), trial));
      }
    }
    System.exit(0);
  }
}
