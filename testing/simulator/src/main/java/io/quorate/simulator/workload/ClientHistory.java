package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// The requests and answers of a group's clients in the order in which they happened, as input for
/// the checker.
public final class ClientHistory implements Observer.OnApply {
  private final List<RecordedRequest> all = new ArrayList<>();

  /// Writes that no client knows to be applied.
  private final Map<Bytes, RecordedRequest> unanswered = new HashMap<>();

  /// Applied writes, in log order.
  private final List<RecordedRequest> written = new ArrayList<>();

  /// Reads that accept a stale state.
  private final List<RecordedRequest> staleReads = new ArrayList<>();

  /// The time of each call and answer.
  private final List<Long> times = new ArrayList<>();

  private LongSupplier clock = () -> 0;
  private long lastIndex;
  private boolean ended;

  public ClientHistory() {}

  /// Records the times of this clock.
  public void setClock(LongSupplier other) {
    clock = other;
  }

  private int nextPlace() {
    times.add(clock.getAsLong());
    return times.size() - 1;
  }

  /// The operations of a counter-example with their times.
  ///
  /// @param places see [Workload#places]
  public List<ClientOperation> timed(CounterExample example, int places) {
    return example.operations().stream()
        .map(each ->
            new ClientOperation(
                each.process(),
                each.toString(),
                times.get(each.call() / places),
                each.pending() ? Optional.empty() : Optional.of(times.get(each.answer() / places))))
        .toList();
  }

  RecordedRequest call(long client, KvOperation request) {
    RecordedRequest asked = new RecordedRequest(client, request, nextPlace());
    all.add(asked);
    return asked;
  }

  /// @param command the command in the log, which is unique
  RecordedRequest call(long client, KvOperation request, Bytes command) {
    RecordedRequest asked = call(client, request);
    unanswered.put(command, asked);
    return asked;
  }

  void answer(RecordedRequest asked, KvResponse response) {
    asked.answered(response, nextPlace());
  }

  void answer(RecordedRequest asked, KvResponse response, Bytes command) {
    unanswered.remove(command);
    answer(asked, response);
  }

  /// A read that a replica answers from its own state.
  RecordedRequest callLocal(long client, KvOperation.Range request) {
    return new RecordedRequest(client, request, nextPlace());
  }

  void answerLocal(RecordedRequest asked, KvResponse.Range response) {
    answer(asked, response);
    staleReads.add(asked);
  }

  /// Applied writes, in log order.
  List<RecordedRequest> written() {
    return written;
  }

  /// Applied writes and answered linearizable reads, in the order of their calls.
  List<RecordedRequest> answered() {
    return all.stream().filter(asked -> asked.response().isPresent()).toList();
  }

  /// Adds an answered read that accepts a stale state.
  void addStaleRead(long client, KvOperation.Range request, KvResponse.Range response) {
    RecordedRequest asked = new RecordedRequest(client, request, nextPlace());
    asked.answered(response, nextPlace());
    staleReads.add(asked);
  }

  /// Leaves out what is applied from now on. A write that a client has given up may still come
  /// after writes that are not from clients.
  public void end() {
    ended = true;
  }

  @Override
  public void onApply(Member member, long index, Bytes command, KvResult result) {
    if (index > lastIndex && !ended) {
      lastIndex = index;
      RecordedRequest asked = unanswered.get(command);
      if (asked != null && result instanceof KvResponse response) {
        asked.executed(response, nextPlace());
        written.add(asked);
      }
    }
  }

  /// Checks the reads that accept a stale state, which are not linearizable.
  public void checkStaleReads() {
    StaleReadConsistency.require(written, staleReads);
  }

  /// Converts the history for a specification.
  List<Operation> operations(Function<RecordedRequest, Optional<Operation>> view) {
    return all.stream().map(view).flatMap(Optional::stream).toList();
  }
}
