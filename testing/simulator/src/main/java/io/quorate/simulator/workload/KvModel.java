package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.Specification;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A sequential specification of etcd's key-value store, as simple as possible. It supports the
/// requests that workloads send.
///
/// Each answer contains its revision, so only one of several pending requests can be the next. This
/// makes the checker's search linear.
final class KvModel implements Specification<KvModel.State> {
  private static final int SHOWN_MAX = 20;

  private final long firstRevision;

  KvModel(long firstRevision) {
    this.firstRevision = firstRevision;
  }

  /// @param pairs sorted by key
  record State(long revision, List<KeyValue> pairs) {
    @Override
    public int hashCode() {
      return Long.hashCode(revision);
    }
  }

  /// The answer is part of the recorded request, which is equal only to itself. This makes the
  /// search cheap.
  static Optional<Operation> operation(RecordedRequest asked) {
    return asked.toOperation("asks", asked, asked);
  }

  @Override
  public State initial() {
    return new State(firstRevision, List.of());
  }

  @Override
  public Optional<State> apply(State state, Operation operation) {
    RecordedRequest asked = (RecordedRequest) operation.argument();
    KvResponse response = asked.response().orElseThrow();
    if (response.revision() < state.revision || response.revision() > state.revision + 1) {
      return Optional.empty();
    }
    Turn turn = new Turn(state);
    return turn.answer(asked.request()).equals(response)
        ? Optional.of(turn.after())
        : Optional.empty();
  }

  /// A failed transaction without a failure branch changes nothing either.
  @Override
  public boolean readsOnly(Operation operation) {
    RecordedRequest asked = (RecordedRequest) operation.argument();
    return switch (asked.request()) {
      case KvOperation.Range _ -> true;
      case Command.Txn txn ->
          txn.failure().isEmpty()
              && asked.response().orElseThrow() instanceof KvResponse.Txn answer
              && !answer.succeeded();
      case Command.Put _, Command.DeleteRange _, KvOperation.Empty _ -> false;
    };
  }

  @Override
  public String describe(State state) {
    String pairs =
        state.pairs.stream()
            .limit(SHOWN_MAX)
            .map(RecordedRequest::words)
            .collect(Collectors.joining(", "));
    return "is at revision %d and holds %s".formatted(state.revision, pairs);
  }

  /// Applies one request to a state.
  private static final class Turn {
    private final State before;
    private List<KeyValue> pairs;
    private boolean changed;

    Turn(State before) {
      this.before = before;
      this.pairs = before.pairs;
    }

    State after() {
      return changed ? new State(revision(), pairs) : before;
    }

    KvResponse.OfOperation answer(KvOperation request) {
      return switch (request) {
        case Command.Put put -> put(put);
        case Command.DeleteRange delete -> delete(delete);
        case KvOperation.Range range -> {
          List<KeyValue> found = List.copyOf(range(range.key(), range.rangeEnd()));
          yield new KvResponse.Range(revision(), found, false, found.size());
        }
        case Command.Txn txn -> txn(txn);
        case KvOperation.Empty _ -> throw unknown(request);
      };
    }

    private long revision() {
      return changed ? before.revision + 1 : before.revision;
    }

    private KvResponse.Put put(Command.Put put) {
      change();
      int at = place(put.key());
      boolean exists = at < pairs.size() && pairs.get(at).key().equals(put.key());
      if (!exists) {
        pairs.add(at, pair(put, put.value(), revision(), 1));
        return new KvResponse.Put(revision(), Optional.empty());
      }
      KeyValue old = pairs.get(at);
      Bytes value = put.ignoreValue() ? old.value() : put.value();
      pairs.set(at, pair(put, value, old.createRevision(), old.version() + 1));
      return new KvResponse.Put(revision(), put.prevKv() ? Optional.of(old) : Optional.empty());
    }

    private KeyValue pair(Command.Put put, Bytes value, long created, long version) {
      return new KeyValue(put.key(), value, created, revision(), version, put.lease());
    }

    private KvResponse.DeleteRange delete(Command.DeleteRange delete) {
      List<KeyValue> deleted = List.copyOf(range(delete.key(), delete.rangeEnd()));
      if (!deleted.isEmpty()) {
        change();
        range(delete.key(), delete.rangeEnd()).clear();
      }
      return new KvResponse.DeleteRange(
          revision(), deleted.size(), delete.prevKv() ? deleted : List.of());
    }

    private KvResponse.Txn txn(Command.Txn txn) {
      boolean succeeds = txn.compares().stream().allMatch(this::holds);
      List<KvResponse.OfOperation> responses = new ArrayList<>();
      for (KvOperation op : succeeds ? txn.success() : txn.failure()) {
        responses.add(answer(op));
      }
      return new KvResponse.Txn(revision(), succeeds, responses);
    }

    private boolean holds(Compare compare) {
      List<KeyValue> found = range(compare.key(), Bytes.EMPTY);
      if (found.isEmpty() && compare.operand() instanceof Compare.Operand.Value) {
        return false; // a missing value is not less than any other
      }
      KeyValue pair = found.isEmpty() ? KeyValue.deletion(compare.key(), 0) : found.getFirst();
      int comparison =
          switch (compare.operand()) {
            case Compare.Operand.Version(long version) -> Long.compare(pair.version(), version);
            case Compare.Operand.ModRevision(long revision) ->
                Long.compare(pair.modRevision(), revision);
            case Compare.Operand.Value(Bytes value) -> pair.value().compareTo(value);
            case Compare.Operand.CreateRevision _,
                Compare.Operand.Lease _,
                Compare.Operand.Unrecognized _ ->
                throw unknown(compare);
          };
      return switch (compare.relation()) {
        case EQUAL -> comparison == 0;
        case LESS -> comparison < 0;
        case GREATER, NOT_EQUAL, UNRECOGNIZED -> throw unknown(compare);
      };
    }

    private static IllegalArgumentException unknown(Object what) {
      return new IllegalArgumentException("no workload asks for " + what);
    }

    private void change() {
      if (!changed) {
        changed = true;
        pairs = new ArrayList<>(pairs);
      }
    }

    private List<KeyValue> range(Bytes from, Bytes end) {
      int first = place(from);
      int last = first;
      while (last < pairs.size() && contains(from, end, pairs.get(last).key())) {
        last++;
      }
      return pairs.subList(first, last);
    }

    private static boolean contains(Bytes from, Bytes end, Bytes key) {
      return end.isEmpty() ? key.equals(from) : key.compareTo(end) < 0;
    }

    /// The index of a key, or where it would be inserted.
    private int place(Bytes key) {
      int low = 0;
      int high = pairs.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (pairs.get(middle).key().compareTo(key) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }
}
