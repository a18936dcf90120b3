package io.quorate.simulator.event;

import io.quorate.simulator.event.TraceEvent.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A hash over everything that happened, which is equal for two runs only if they were equal, and a
/// description of the last rare events, or of all events if the trace is complete.
public final class Trace {
  private static final int KEPT = 300;

  private final EventQueue queue;
  private final boolean complete;
  private final Collection<TraceEvent> events;
  private Optional<TraceListener> listener = Optional.empty();
  private long hash;

  /// @param complete whether to describe everything, which takes time and memory
  public Trace(EventQueue queue, boolean complete) {
    this.queue = queue;
    this.complete = complete;
    this.events = complete ? new ArrayList<>() : new ArrayDeque<>();
  }

  /// Tells this listener of all events from now on, except those that are never described.
  public void listen(TraceListener other) {
    listener = Optional.of(other);
  }

  /// Adds a frequent event that is never described.
  public void add(long what) {
    hash = (hash ^ what ^ queue.now()) * 0x9E3779B97F4A7C15L;
    hash ^= hash >>> 29;
  }

  /// Adds a rare event. Its text is not part of the hash, because numbers in messages of production
  /// code are formatted for the user's language.
  public void add(Kind kind, long node, String text) {
    add(31 * node + kind.name().hashCode());
    keep(new TraceEvent(queue.now(), queue.now(), kind, node, 0, text));
    tell(queue.now(), kind, node, 0, () -> text);
  }

  /// Adds a frequent event, which is described only in a complete trace.
  public void add(Kind kind, long node, long what, Supplier<String> text) {
    add(31 * node + what);
    if (complete) {
      keep(new TraceEvent(queue.now(), queue.now(), kind, node, 0, text.get()));
    }
    tell(queue.now(), kind, node, 0, text);
  }

  /// Adds the arrival or the loss of a message.
  ///
  /// @param what identifies its content
  public void message(Kind kind, long sent, Link link, long what, Supplier<String> text) {
    long from = link.from().value();
    long to = link.to().value();
    add(what + 31 * from + 961 * to + kind.name().hashCode());
    if (complete) {
      keep(new TraceEvent(queue.now(), sent, kind, to, from, text.get()));
    }
    tell(sent, kind, to, from, text);
  }

  private void tell(long since, Kind kind, long node, long peer, Supplier<String> text) {
    if (listener.isPresent()) {
      listener.get().onEvent(queue.now(), since, kind, node, peer, text);
    }
  }

  private void keep(TraceEvent event) {
    events.add(event);
    if (events instanceof ArrayDeque<TraceEvent> last && last.size() > KEPT) {
      last.remove();
    }
  }

  public long hash() {
    return hash;
  }

  /// The described events, oldest first.
  public List<TraceEvent> events() {
    return List.copyOf(events);
  }
}
