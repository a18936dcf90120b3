package io.quorate.app;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import io.quorate.client.Transactions.Attempt;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// A client that a test can kill. It executes each line of its input as a transaction, all
/// concurrently, and prints the outcomes:
///
///     7 15 north/a south/b      transaction 7 moves 15 from one account to the other
///     done 7 100:0 80:3         it has read these values; or "failed 7", or "unknown 7"
///
/// An account is a keyspace and a key. Its value is the balance and the transaction that wrote it.
/// A transaction that moves 0 only reads.
final class TellerMain {
  private TellerMain() {}

  /// @param arguments the members' endpoints, the first to be asked first
  public static void main(String[] arguments) {
    try (Transactions transactions =
        Transactions.of(Endpoint.parseList(arguments[0]), Duration.ofSeconds(4))) {
      Thread.setDefaultUncaughtExceptionHandler((_, e) -> {
        e.printStackTrace();
        System.exit(1);
      });
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          // One write for each line, so that a kill leaves no part of one.
          .forEach(line ->
              Thread.startVirtualThread(
                  () -> System.out.print(execute(transactions, line) + "\n")));
    }
  }

  static String execute(Transactions transactions, String request) {
    List<String> words = List.of(request.split(" "));
    String id = words.getFirst();
    int amount = Integer.parseInt(words.get(1));
    List<String> accounts = words.subList(2, words.size());
    Outcome<List<String>> outcome =
        transactions.run(attempt -> {
          List<String> values = accounts.stream().map(account -> get(attempt, account)).toList();
          if (amount != 0) {
            put(attempt, accounts.get(0), balance(values.get(0)) - amount, id);
            put(attempt, accounts.get(1), balance(values.get(1)) + amount, id);
          }
          return values;
        });
    return switch (outcome) {
      case Outcome.Done<List<String>>(var values) -> "done " + id + " " + String.join(" ", values);
      case Outcome.Failed<?> _ -> "failed " + id;
      case Outcome.Unknown<?> _ -> "unknown " + id;
    };
  }

  private static String get(Attempt attempt, String account) {
    String[] name = account.split("/");
    return attempt.get(name[0], Bytes.utf8(name[1])).orElseThrow().toUtf8();
  }

  static void put(Attempt attempt, String account, int balance, String writer) {
    String[] name = account.split("/");
    attempt.put(name[0], Bytes.utf8(name[1]), Bytes.utf8(balance + ":" + writer));
  }

  static int balance(String value) {
    return Integer.parseInt(value.split(":")[0]);
  }

  static String writer(String value) {
    return value.split(":")[1];
  }
}
