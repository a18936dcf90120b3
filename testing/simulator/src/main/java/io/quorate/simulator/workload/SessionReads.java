package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Operation;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.session.Dependencies;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Reads and writes of a few keys. Each client is a session whose reads have one consistency level,
/// and sends each request to any node. The history of all clients with the same level, together
/// with the writes of all others, must satisfy the model of that level.
final class SessionReads implements Workload {
  private static final int COUNT = 9;
  private static final KvOperation.Range ALL =
      new KvOperation.Range(Bytes.utf8("shared/"), Bytes.utf8("shared0"));

  /// A read of all keys counts as one read of each, one after the other. This leaves room for their
  /// places between two others.
  private static final int PLACES = 2 * COUNT;

  private record Read(ReadLevel level, RecordedRequest request) {}

  private final List<Read> reads = new ArrayList<>();

  /// Writes whose client knows that they were executed.
  private final Set<RecordedRequest> known = Collections.newSetFromMap(new IdentityHashMap<>());

  private final List<ReadLevel> levels;
  private int clients;

  SessionReads() {
    this(List.of(ReadLevel.values()));
  }

  /// @param levels the clients have one of these each, by turns
  SessionReads(List<ReadLevel> levels) {
    this.levels = levels;
  }

  private static Bytes key(int number) {
    return Bytes.utf8("shared/" + number);
  }

  @Override
  public Behaviour client() {
    return new Session(levels.get(clients++ % levels.size()));
  }

  private final class Session implements Behaviour {
    private final ReadLevel level;
    private Dependencies seen = Dependencies.NONE;

    Session(ReadLevel level) {
      this.level = level;
    }

    @Override
    public Request next(String tag, RandomGenerator random) {
      Bytes key = key(random.nextInt(COUNT));
      return switch (random.nextInt(20)) {
        case 0 -> read(ALL);
        case 1 -> new Request.Write(deletion(key, tag), this::written);
        case 2, 3, 4, 5, 6, 7, 8, 9 -> read(new KvOperation.Range(key));
        default -> new Request.Write(new Command.Put(key, Bytes.utf8(tag)), this::written);
      };
    }

    private Request read(KvOperation.Range range) {
      if (level == ReadLevel.LINEARIZABLE) {
        return new Request.Read(new KvOperation.Range(range.key()), _ -> {});
      }
      long revision = level.session().map(session -> session.revision(seen, range)).orElse(0L);
      return new Request.LocalRead(
          range,
          revision,
          answered -> {
            remember(answered);
            reads.add(new Read(level, answered));
          });
    }

    private void written(RecordedRequest answered) {
      remember(answered);
      known.add(answered);
    }

    private void remember(RecordedRequest answered) {
      seen = seen.after(answered.request(), answered.response().orElseThrow());
    }
  }

  /// The put makes the command unique.
  private static Command.Txn deletion(Bytes key, String tag) {
    KvOperation mark = new Command.Put(Bytes.utf8("mark"), Bytes.utf8(tag));
    return new Command.Txn(List.of(), List.of(new Command.DeleteRange(key), mark), List.of());
  }

  @Override
  public int places() {
    return PLACES;
  }

  @Override
  public void check(HistoryRecorder history, long firstRevision) {
    for (ReadLevel level : levels) {
      level.require(operations(history, level));
    }
  }

  /// The reads at a level, and all writes, in the order of their calls.
  List<Operation> operations(HistoryRecorder history, ReadLevel level) {
    KeyVersions versions = new KeyVersions(RecordedRequest.writes(history));
    List<Operation> operations = new ArrayList<>();
    for (RecordedRequest asked : RecordedRequest.completed(history)) {
      if (!(asked.request() instanceof KvOperation.Range)) {
        operations.add(write(asked, versions));
      } else if (level == ReadLevel.LINEARIZABLE) {
        operations.addAll(read(asked, versions));
      }
    }
    reads.stream()
        .filter(read -> read.level == level)
        .forEach(read -> operations.addAll(read(read.request, versions)));
    operations.sort(Comparator.comparingInt(Operation::call));
    return operations;
  }

  /// A write whose client does not know that it was executed may have been executed after the
  /// client's next requests. So it has a process of its own.
  private Operation write(RecordedRequest asked, KeyVersions versions) {
    Bytes key =
        switch (asked.request()) {
          case Command.Put put -> put.key();
          case Command.Txn txn -> ((Command.DeleteRange) txn.success().getFirst()).key();
          default -> throw new IllegalStateException("unexpected request: " + asked);
        };
    List<Object> pair = List.of(key, versions.at(key, asked.response().orElseThrow().revision()));
    long process = known.contains(asked) ? asked.client() : -1L - asked.call();
    return new Operation(
        process, "put", pair, pair, asked.call() * PLACES, asked.answer() * PLACES);
  }

  private static List<Operation> read(RecordedRequest asked, KeyVersions versions) {
    KvOperation.Range range = (KvOperation.Range) asked.request();
    KvResponse.Range response = (KvResponse.Range) asked.response().orElseThrow();
    if (range.rangeEnd().isEmpty()) {
      return List.of(
          read(
              asked,
              range.key(),
              response,
              versions,
              asked.call() * PLACES,
              asked.answer() * PLACES));
    }
    List<Operation> each = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      int place = asked.call() * PLACES + 2 * i;
      each.add(read(asked, key(i), response, versions, place, place + 1));
    }
    return Collections.unmodifiableList(each);
  }

  private static Operation read(
      RecordedRequest asked,
      Bytes key,
      KvResponse.Range response,
      KeyVersions versions,
      int call,
      int answer) {
    Object value =
        response.kvs().stream()
            .filter(kv -> kv.key().equals(key))
            .findFirst()
            .<Object>map(KeyValue::value)
            .orElseGet(() -> versions.at(key, response.revision()));
    return new Operation(asked.client(), "get", key, value, call, answer);
  }
}
