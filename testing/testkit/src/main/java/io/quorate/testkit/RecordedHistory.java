package io.quorate.testkit;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The history of clients of a key-value store: `get` of a key, and `put` of a key and a value. The
/// keys do not exist at first. If the history is not linearizable, it is written to a file for
/// `quorate check`.
///
/// Thread-safe.
public final class RecordedHistory {
  private static final Linearizable MODEL =
      new Linearizable(new KeyValue(Nil.NIL, NilResult.ABSENT));

  private final History.Builder history = new History.Builder();
  private long processes;
  private int answers;

  public RecordedHistory() {}

  /// A new process number. A client gets another one after a request with unknown outcome.
  public synchronized long newProcess() {
    return processes++;
  }

  /// A client sends a request.
  public synchronized void call(long process, String name, Object argument) {
    history.call(process, name, argument);
  }

  /// The request succeeded.
  public synchronized void ok(long process, String name, Object result) {
    history.ok(process, name, result);
    answers++;
  }

  /// The request had no effect.
  public synchronized void failed(long process, String name) {
    history.failed(process, name);
  }

  /// The outcome of the request is unknown.
  public synchronized void unknown(long process, String name) {
    history.unknown(process, name);
  }

  /// The number of successful requests.
  public synchronized int answers() {
    return answers;
  }

  /// Checks that the history is linearizable.
  ///
  /// @throws CheckFailedException if it is not, or if the checker reached a limit. The message
  ///   names a file with the history
  public synchronized void requireLinearizable() {
    History all = history.build();
    Verdict verdict = MODEL.check(all, Limit.ordinary());
    if (verdict instanceof Verdict.Violated violated) {
      throw new CheckFailedException(
          "the history of the clients is not linearizable: " + violated.counterExample().why(),
          violated.counterExample().timeLine() + "\n" + keep(all));
    }
    if (verdict instanceof Verdict.Undecided undecided) {
      throw new CheckFailedException(
          "the checker ordered %d of %d operations and then reached %s"
              .formatted(undecided.ordered(), undecided.operations(), undecided.limit()),
          keep(all));
    }
  }

  /// Writes a history to a file and returns a hint how to check it.
  private static String keep(History history) {
    try {
      Path file = Files.createTempFile("quorate-history-", ".jsonl");
      Files.write(file, JsonLines.of(history));
      return "To check the history again:%n  quorate check --model linearizable:kv --initial nil %s"
          .formatted(file);
    } catch (IOException e) {
      return "The history could not be written: " + e;
    }
  }
}
