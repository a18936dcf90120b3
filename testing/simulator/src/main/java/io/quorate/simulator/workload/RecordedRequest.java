package io.quorate.simulator.workload;

import io.quorate.checker.Operation;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A request of a client and its answer.
///
/// If the client never learned the outcome of a write, the log shows whether it was applied, and
/// with which result. The write then counts as answered when the first node applied it. Many
/// pending writes would make the checker's search far too long.
public final class RecordedRequest {
  private final long client;
  private final KvOperation request;
  private final int call;
  private Optional<KvResponse> response = Optional.empty();
  private int answer = Operation.NEVER;

  /// @param call its position among all calls and answers
  RecordedRequest(long client, KvOperation request, int call) {
    this.client = client;
    this.request = request;
    this.call = call;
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

  void answered(KvResponse what, int place) {
    response = Optional.of(what);
    answer = place;
  }

  /// Called when the first node has applied it.
  void executed(KvResponse what, int place) {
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
