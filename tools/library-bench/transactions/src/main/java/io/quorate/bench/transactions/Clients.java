package io.quorate.bench.transactions;

import io.quorate.jta.bank.Bank;
import io.quorate.jta.bank.BankManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/// The process that is measured: clients that transfer money one transfer after the other. Prints
/// [#WARM] when the measurement begins, and then the transfers per second, the median and the 99th
/// percentile of their time in microseconds, and the processor time per transfer in microseconds.
final class Clients {
  static final String WARM = "warm";

  @FunctionalInterface
  private interface Transfers {
    Bank.Outcome transfer(long id, int from, int to, int amount);
  }

  private Clients() {}

  /// @param arguments manager or [PlainTransfers#NAME], location, URLs of two databases, first ID,
  ///   number of clients, seconds of warm-up and of the measurement
  public static void main(String[] arguments) throws Exception {
    Transfers bank = open(arguments[0], arguments[1], arguments[2], arguments[3]);
    AtomicLong ids = new AtomicLong(Long.parseLong(arguments[4]));
    int clients = Integer.parseInt(arguments[5]);
    run(bank, ids, clients, seconds(arguments[6]));
    System.out.println(WARM);
    Duration time = seconds(arguments[7]);
    long processorBefore = processorNanos();
    long[] nanos = run(bank, ids, clients, time);
    long processor = processorNanos() - processorBefore;
    System.out.printf(
        "%.1f %d %d %d%n",
        (double) nanos.length / time.toSeconds(),
        nanos[nanos.length / 2] / 1000,
        nanos[nanos.length * 99 / 100] / 1000,
        processor / nanos.length / 1000);
    System.exit(0);
  }

  private static Transfers open(String name, String location, String first, String second)
      throws Exception {
    if (name.equals(PlainTransfers.NAME)) {
      return new PlainTransfers(List.of(first, second))::transfer;
    }
    BankManager manager = Managers.parse(name).open(location);
    return new Bank(
            manager, manager.dataSource("first", first), manager.dataSource("second", second))
        ::transfer;
  }

  private static Duration seconds(String text) {
    return Duration.ofSeconds(Long.parseLong(text));
  }

  private static long processorNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  /// @return the times of all transfers, in order of size
  private static long[] run(Transfers bank, AtomicLong ids, int clients, Duration time)
      throws InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    List<List<Long>> all = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      List<Long> own = new ArrayList<>();
      all.add(own);
      threads.add(Thread.ofPlatform().start(() -> transfer(bank, ids, end, own)));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    return all.stream().flatMap(List::stream).mapToLong(Long::longValue).sorted().toArray();
  }

  private static void transfer(Transfers bank, AtomicLong ids, long end, List<Long> nanos) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long begun = System.nanoTime();
    while (begun < end) {
      Bank.Outcome outcome =
          bank.transfer(
              ids.getAndIncrement(),
              random.nextInt(Bank.ACCOUNTS),
              random.nextInt(Bank.ACCOUNTS),
              1);
      if (outcome != Bank.Outcome.COMMITTED) {
        throw new IllegalStateException("a transfer was not committed: " + outcome);
      }
      long now = System.nanoTime();
      nanos.add(now - begun);
      begun = now;
    }
  }
}
