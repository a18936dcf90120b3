package io.quorate.simulator.workload;

import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Operation;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A request of a client and its answer.
///
/// If the client never learned the outcome of a write, the log shows whether it was applied, and
/// with which result. The write then counts as answered when the first node applied it. Many
/// pending writes would make the checker's search far too long.
public final class RecordedRequest {
  // The names of its events, whose value is the request itself.
  private static final String LINEARIZABLE = "linearizable";
  private static final String STALE = "stale";
  private static final String APPLIED = "applied";

  private final HistoryRecorder history;
  private final String eventName;
  private final long client;
  private final KvOperation request;
  private final int call;
  private Optional<KvResponse> response = Optional.empty();
  private int answer = Operation.NEVER;

  private RecordedRequest(
      HistoryRecorder history, String eventName, long client, KvOperation request) {
    this.history = history;
    this.eventName = eventName;
    this.client = client;
    this.request = request;
    this.call = history.call(client, eventName, this);
  }

  /// Records the call of a write or of a linearizable read.
  static RecordedRequest linearizable(HistoryRecorder history, long client, KvOperation request) {
    return new RecordedRequest(history, LINEARIZABLE, client, request);
  }

  /// Records the call of a read that accepts a stale state.
  static RecordedRequest stale(HistoryRecorder history, long client, KvOperation.Range request) {
    return new RecordedRequest(history, STALE, client, request);
  }

  /// Applied writes and answered linearizable reads, in the order of their calls.
  static List<RecordedRequest> completed(HistoryRecorder history) {
    return select(history, HistoryRecorder.Type.INVOKE, LINEARIZABLE);
  }

  /// Converts the [#completed] requests for a specification.
  static List<Operation> operations(
      HistoryRecorder history, Function<RecordedRequest, Optional<Operation>> view) {
    return completed(history).stream().map(view).flatMap(Optional::stream).toList();
  }

  /// Applied writes, in log order.
  static List<RecordedRequest> writes(HistoryRecorder history) {
    return select(history, HistoryRecorder.Type.OK, APPLIED);
  }

  static List<RecordedRequest> staleReads(HistoryRecorder history) {
    return select(history, HistoryRecorder.Type.OK, STALE);
  }

  private static List<RecordedRequest> select(
      HistoryRecorder history, HistoryRecorder.Type type, String name) {
    return history.events().stream()
        .filter(event -> event.type() == type && event.name().equals(name))
        .map(event -> (RecordedRequest) Objects.requireNonNull(event.value()))
        .filter(request -> request.response.isPresent())
        .toList();
  }

  long client() {
    return client;
  }

  KvOperation request() {
    return request;
  }

  int call() {
    return call;
  }

  int answer() {
    return answer;
  }

  /// The answer that the client received or would have received.
  Optional<KvResponse> response() {
    return response;
  }

  void answered(KvResponse what) {
    response = Optional.of(what);
    answer = history.ok(client, eventName, this);
  }

  /// Called when the first node has applied it.
  void applied(KvResponse what) {
    int place = history.ok(client, APPLIED, this);
    if (response.isEmpty()) {
      response = Optional.of(what);
      answer = place;
    }
  }

  /// Converts the request for the checker; empty if it was never applied, or is a read without an
  /// answer.
  Optional<Operation> toOperation(String name, Object argument, Object result) {
    return response.isEmpty()
        ? Optional.empty()
        : Optional.of(new Operation(client, name, argument, result, call, answer));
  }

  // ---- as text

  @Override
  public String toString() {
    return "%s: %s".formatted(words(request), response.map(RecordedRequest::words).orElse("?"));
  }

  private static String words(KvOperation op) {
    return switch (op) {
      case Command.Put put -> "put %s=%s".formatted(put.key(), put.value());
      case KvOperation.Range range -> {
        String keys =
            range.rangeEnd().isEmpty()
                ? "get " + range.key()
                : "get %s to %s".formatted(range.key(), range.rangeEnd());
        yield range.revision() > 0 ? keys + " at revision " + range.revision() : keys;
      }
      case Command.DeleteRange delete when delete.rangeEnd().isEmpty() -> "delete " + delete.key();
      case Command.DeleteRange delete ->
          "delete %s to %s".formatted(delete.key(), delete.rangeEnd());
      case Command.Txn txn ->
          "if %s then %s else %s"
              .formatted(
                  txn.compares().stream().map(RecordedRequest::words).toList(),
                  words(txn.success()),
                  words(txn.failure()));
      case KvOperation.Empty _ -> "nothing";
    };
  }

  private static List<String> words(List<KvOperation> ops) {
    return ops.stream().map(RecordedRequest::words).toList();
  }

  private static String words(Compare compare) {
    return "%s %s %s".formatted(compare.key(), compare.relation(), compare.operand());
  }

  private static String words(KvResponse response) {
    String what =
        switch (response) {
          case KvResponse.Range range ->
              range.kvs().stream()
                  .map(RecordedRequest::words)
                  .collect(Collectors.joining(", ", "[", "] "));
          case KvResponse.Txn txn -> txn.succeeded() + " ";
          default -> "";
        };
    return what + "at " + response.revision();
  }

  static String words(KeyValue kv) {
    return "%s=%s".formatted(kv.key(), kv.value());
  }
}
