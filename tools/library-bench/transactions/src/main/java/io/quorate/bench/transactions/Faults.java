package io.quorate.bench.transactions;

import io.quorate.jta.bank.BankManager;
import io.quorate.jta.bank.CommitFaults;
import io.quorate.jta.bank.QuorateBank;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.QuorateServer;
import java.nio.file.Files;

/// Shows what a transaction manager makes of single faults.
final class Faults {
  private Faults() {}

  /// @param arguments the name of the manager
  public static void main(String[] arguments) throws Exception {
    Managers name = Managers.parse(arguments[0]);
    try (QuorateServer cluster = QuorateServer.start();
        DatabaseServer first = PostgresServer.open();
        DatabaseServer postgres = PostgresServer.open();
        DatabaseServer mariadb = MariaDbServer.open()) {
      String folder = Files.createTempDirectory("transactions").toString();
      BankManager manager =
          name.open(name == Managers.QUORATE ? QuorateBank.endpoints(cluster) : folder);
      CommitFaults faults = new CommitFaults(manager, first, postgres, mariadb);
      print(name, "session ended", faults.sessionEnded());
      print(name, "connection half-open", faults.connectionHalfOpen());
      print(name, "read-only connection", faults.readOnly());
      print(name, "prepare refused", faults.prepareRefused());
      print(name, "rolled back by hand", faults.rolledBackByAdministrator());
    }
    System.exit(0);
  }

  private static void print(Managers manager, String fault, CommitFaults.Result result) {
    System.out.println("%s, %s: %s".formatted(manager, fault, result));
  }
}
