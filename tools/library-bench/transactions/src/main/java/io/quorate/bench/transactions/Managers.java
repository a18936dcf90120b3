package io.quorate.bench.transactions;

import io.quorate.jta.TransactionSettings;
import io.quorate.jta.bank.BankManager;
import io.quorate.jta.bank.QuorateBank;
import java.util.Locale;

/// The transaction managers that are compared.
enum Managers {
  QUORATE,

  /// Its commits return when the decision is durable.
  QUORATE_WITHOUT_AWAITING,
  NARAYANA,
  ATOMIKOS;

  static Managers parse(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  /// @param location the endpoints of a cluster for Quorate, and a directory for the others
  BankManager open(String location) throws Exception {
    return switch (this) {
      case QUORATE -> new QuorateBank(TransactionSettings.of(location));
      case QUORATE_WITHOUT_AWAITING ->
          new QuorateBank(TransactionSettings.of(location).withoutAwaitingDatabases());
      case NARAYANA -> new NarayanaBank(location);
      case ATOMIKOS -> new AtomikosBank(location);
    };
  }

  /// The class that runs a bank as a process.
  Class<? extends BankManager> application() {
    return switch (this) {
      case QUORATE, QUORATE_WITHOUT_AWAITING -> QuorateBank.class;
      case NARAYANA -> NarayanaBank.class;
      case ATOMIKOS -> AtomikosBank.class;
    };
  }

  @Override
  public String toString() {
    return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
  }
}
