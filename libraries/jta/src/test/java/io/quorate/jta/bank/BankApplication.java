package io.quorate.jta.bank;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// The process that transfers money. It prints what it was told about each transfer, and ends when
/// its standard input does.
public final class BankApplication {
  private static final int AMOUNT_MAX = 100;
  private static final long PAUSE_NANOS = 10_000_000;

  private BankApplication() {}

  /// Runs the bank.
  ///
  /// @param arguments the number of clients, the first ID of a transfer, and the URLs of the two
  ///   databases
  public static void run(BankManager manager, String... arguments) throws Exception {
    Bank bank =
        new Bank(
            manager,
            manager.dataSource("first", arguments[2]),
            manager.dataSource("second", arguments[3]));
    AtomicLong ids = new AtomicLong(Long.parseLong(arguments[1]));
    for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
      Thread.ofPlatform().daemon().start(() -> transfer(bank, ids));
    }
    while (System.in.read() >= 0) {
      // The end of the input ends the application.
    }
    System.exit(0);
  }

  private static void transfer(Bank bank, AtomicLong ids) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    while (true) {
      long id = ids.getAndIncrement();
      Bank.Outcome outcome =
          bank.transfer(
              id,
              random.nextInt(Bank.ACCOUNTS),
              random.nextInt(Bank.ACCOUNTS),
              random.nextInt(-AMOUNT_MAX, AMOUNT_MAX + 1));
      // The full stop tells a complete line from one that a kill has cut off.
      System.out.println(outcome + " " + id + ".");
      if (outcome != Bank.Outcome.COMMITTED) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
