package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Clients move money between accounts in two keyspaces, and go on at the next node if theirs
/// fails. A transaction that has read all accounts checks their total, which never changes.
///
/// A body may read values of different moments, and throw because it finds a wrong total. That must
/// not reach its caller.
final class Transfers extends CheckedAnswers {
  private static final List<String> ACCOUNTS = List.of("0", "1", "2", "3", "4", "5");

  /// One of this number of bodies takes long, so that its next reads may be old.
  private static final int SLOW_BODIES = 8;

  private static final int SLOW_MILLIS_MAX = 1000;

  private static final class WrongTotalException extends RuntimeException {
    private static final long serialVersionUID = 1;

    WrongTotalException(Map<String, Integer> balances) {
      super("a transaction has read the balances %s, whose total is not 0".formatted(balances));
    }
  }

  private final Setup setup;
  private final Keyspaces keyspaces;

  Transfers(Setup setup) {
    super(setup.name(), "the total never changes");
    this.setup = setup;
    this.keyspaces = new Keyspaces(setup);
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    Transactions transactions = keyspaces.transactions(setup.nodesFrom(connection));
    return () -> {
      List<String> accounts = new ArrayList<>(ACCOUNTS);
      Collections.shuffle(accounts, random);
      int way = random.nextInt(4);
      try {
        Outcome<Boolean> outcome =
            transactions.run(attempt -> {
              Map<String, Integer> balances =
                  switch (way) {
                    case 0 -> read(attempt, accounts.subList(0, 2), random);
                    case 1 -> withValidTotal(readRanges(attempt));
                    default -> withValidTotal(read(attempt, accounts, random));
                  };
              int amount = random.nextInt(1, 100);
              add(attempt, balances, accounts.get(0), -amount);
              add(attempt, balances, accounts.get(1), amount);
              return true;
            });
        answers.addAndGet(outcome instanceof Outcome.Done ? 1 : 0);
        return outcome instanceof Outcome.Done;
      } catch (WrongTotalException e) {
        broken.set(String.valueOf(e.getMessage()));
        return false;
      }
    };
  }

  private Map<String, Integer> read(
      Transactions.Attempt attempt, List<String> accounts, RandomGenerator random) {
    Map<String, Integer> balances = new TreeMap<>();
    for (String account : accounts) {
      if (random.nextInt(SLOW_BODIES * ACCOUNTS.size()) == 0) {
        setup.await(Duration.ofMillis(random.nextInt(SLOW_MILLIS_MAX)), 50, () -> false);
      }
      attempt
          .get(keyspaces.of(account), Bytes.utf8(account))
          .ifPresent(balance -> balances.put(account, Integer.valueOf(balance.toUtf8())));
    }
    return balances;
  }

  private Map<String, Integer> readRanges(Transactions.Attempt attempt) {
    Map<String, Integer> balances = new TreeMap<>();
    for (String keyspace : keyspaces.names()) {
      attempt
          .range(keyspace, Bytes.utf8("0"), Bytes.utf8("9"))
          .forEach((account, balance) ->
              balances.put(account.toUtf8(), Integer.valueOf(balance.toUtf8())));
    }
    return balances;
  }

  private static Map<String, Integer> withValidTotal(Map<String, Integer> balances) {
    if (balances.values().stream().mapToInt(Integer::intValue).sum() != 0) {
      throw new WrongTotalException(balances);
    }
    return balances;
  }

  /// An account without a key has no money.
  private void add(
      Transactions.Attempt attempt, Map<String, Integer> balances, String account, int amount) {
    int balance = balances.getOrDefault(account, 0) + amount;
    attempt.put(keyspaces.of(account), Bytes.utf8(account), Bytes.utf8(String.valueOf(balance)));
  }

  @Override
  public void close() {
    keyspaces.close();
  }
}
