package io.quorate.kv.session;

import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a read must see of what its session has read and written before. These levels are weaker
/// than linearizable, which takes a quorum, and stronger than eventual, which accepts any state.
///
/// All writes go through one log, so each level only decides how old the state of the replica may
/// be that answers. A stronger level never accepts a state that a weaker one refuses.
public enum SessionLevel {
  /// The session's own writes of the keys that it reads.
  READ_YOUR_WRITES("read-your-writes"),

  /// Nothing older than what the session has read. Since a value may depend on any write before it,
  /// this holds for all keys together.
  MONOTONIC_READS("monotonic-reads"),

  /// Both of the above. Writes are in the order of the log, so the session also sees everything
  /// that these writes depend on.
  CAUSAL("causal"),

  /// As [#CAUSAL], and the session's own writes even if it reads other keys. So all sessions agree
  /// on one order of all reads and writes.
  SEQUENTIAL("sequential");

  private final String word;

  SessionLevel(String word) {
    this.word = word;
  }

  /// The name in requests, such as `read-your-writes`.
  public String word() {
    return word;
  }

  /// The level with this name.
  public static Optional<SessionLevel> of(String word) {
    return Stream.of(values()).filter(level -> level.word().equals(word)).findFirst();
  }

  /// All names, the strongest level first.
  public static String words() {
    return Stream.of(values())
        .sorted(Comparator.reverseOrder())
        .map(SessionLevel::word)
        .collect(Collectors.joining(", "));
  }

  /// The lowest revision of a state that may answer a read of the session.
  public long revision(Dependencies session, KvOperation read) {
    long depended =
        switch (this) {
          case READ_YOUR_WRITES -> session.written().of(read);
          case MONOTONIC_READS -> session.read();
          case CAUSAL -> Math.max(session.read(), session.written().of(read));
          case SEQUENTIAL -> Math.max(session.read(), session.written().highest());
        };
    return Math.max(depended, named(read));
  }

  /// The highest revision at which a request reads keys; 0 if it reads their current versions. The
  /// session knows it from the header of an answer, on which it need not depend otherwise.
  private static long named(KvOperation read) {
    return switch (read) {
      case KvOperation.Range range -> range.revision();
      case Command.Txn txn ->
          Stream.of(txn.success(), txn.failure())
              .flatMap(List::stream)
              .mapToLong(SessionLevel::named)
              .reduce(0, Math::max);
      case Command.Put _, Command.DeleteRange _, KvOperation.Empty _ -> 0;
    };
  }
}
