package io.quorate.checker;

import static org.apiguardian.api.API.Status.INTERNAL;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Records the calls of processes and their outcomes in the order in which they happen, for all
/// simulators, workloads and tests. The number of an event, from 0, is its *place*.
///
/// Thread-safe.
@API(status = INTERNAL)
public class HistoryRecorder {
  /// The types of events, with the names that they have in history files.
  public enum Type {
    INVOKE,
    OK,
    FAIL,
    INFO
  }

  /// @param value the argument of a call, or the result of a successful one
  /// @param time of the recorder's clock
  public record Event(long process, Type type, String name, @Nullable Object value, long time) {}

  private final LongSupplier clock;
  private final List<Event> events = new ArrayList<>();
  private int nextPlace;
  private long nextProcess;
  private long answers;
  private long unknownOutcomes;

  public HistoryRecorder(LongSupplier clock) {
    this.clock = clock;
  }

  /// A new process number. A client takes another one after a request with an unknown outcome.
  public final synchronized long newProcess() {
    return nextProcess++;
  }

  /// A process sends a request. Returns the place of the call.
  public final int call(long process, String name, @Nullable Object argument) {
    return add(process, Type.INVOKE, name, argument);
  }

  /// The request succeeded. Returns the place of the answer.
  public final int ok(long process, String name, @Nullable Object result) {
    return add(process, Type.OK, name, result);
  }

  /// The request had no effect and never will.
  public final void failed(long process, String name) {
    add(process, Type.FAIL, name, null);
  }

  /// The request may have been executed, may be executed later, or never.
  public final void unknown(long process, String name) {
    add(process, Type.INFO, name, null);
  }

  private synchronized int add(long process, Type type, String name, @Nullable Object value) {
    answers += type == Type.OK ? 1 : 0;
    unknownOutcomes += type == Type.INFO ? 1 : 0;
    store(new Event(process, type, name, value, clock.getAsLong()));
    return nextPlace++;
  }

  /// Keeps an event for [#events]. A recorder of long histories writes it to a file instead. The
  /// caller holds the recorder's lock.
  protected void store(Event event) {
    events.add(event);
  }

  /// The number of successful requests.
  public final synchronized long answers() {
    return answers;
  }

  /// The number of requests with an unknown outcome.
  public final synchronized long unknown() {
    return unknownOutcomes;
  }

  /// All events, by their places.
  ///
  /// @throws IllegalStateException if [#store] has not kept them
  public final synchronized List<Event> events() {
    if (events.size() != nextPlace) {
      throw new IllegalStateException("the events of this history are not in memory");
    }
    return List.copyOf(events);
  }

  /// Pairs the calls with their outcomes, for a [Model].
  ///
  /// @throws MalformedHistoryException if a process had several open requests
  public final History toHistory() {
    History.Builder history = new History.Builder();
    for (Event event : events()) {
      Object value = event.value == null ? Nil.NIL : event.value;
      switch (event.type) {
        case INVOKE -> history.call(event.process, event.name, value);
        case OK -> history.ok(event.process, event.name, value);
        case FAIL -> history.failed(event.process, event.name);
        case INFO -> history.unknown(event.process, event.name);
      }
    }
    return history.build();
  }
}
