package io.quorate.runtime.event;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.runtime.event.EventDelivery.Delivered;
import io.quorate.runtime.event.EventDelivery.Missed;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apiguardian.api.API;

/// The most recent events of a node, for a limited number of subscribers. One thread adds events
/// and never waits for a subscriber.
///
/// The events are in a ring buffer. A slow reader learns how many events were overwritten before it
/// read them. Events that still describe the current state ([CurrentEvents]) are delivered to it
/// nevertheless, so that a late or slow reader always knows the state of the node. With a capacity
/// of 2:
///
/// | event | in the ring | a new reader receives |
/// | --- | --- | --- |
/// | 1 `PeerConnected(2)` | 1 | 1 |
/// | 2 `SnapshotTaken` | 1, 2 | 1, 2 |
/// | 3 `SnapshotTaken` | 2, 3 | 1, which still holds, 2, 3 |
/// | 4 `SnapshotTaken` | 3, 4 | `Missed(1)`, 1, 3, 4 |
///
/// Each slot holds an event with its sequence number. A reader that finds a higher number than it
/// expects has been overtaken, so no locks are needed.
@API(status = STABLE)
public final class NodeEvents {
  private final InstantSource clock;
  private final int maxReaders;
  private final AtomicReferenceArray<Delivered> ring;
  private final CurrentEvents current = new CurrentEvents();
  private final CopyOnWriteArrayList<Reader> readers = new CopyOnWriteArrayList<>();
  private final AtomicInteger readerCount = new AtomicInteger();

  /// The sequence number of the newest event; 0 if there is none.
  private volatile long last;

  /// @param capacity how many events are kept
  public NodeEvents(InstantSource clock, int capacity, int maxReaders) {
    this.clock = clock;
    this.maxReaders = maxReaders;
    this.ring = new AtomicReferenceArray<>(capacity);
  }

  /// Must always be called by the same thread.
  public void add(NodeEvent event) {
    long sequence = last + 1;
    Delivered next = new Delivered(sequence, clock.instant(), event);
    ring.set(slot(sequence), next);
    current.add(next);
    last = sequence;
    for (Reader reader : readers) {
      reader.onEvent.run();
    }
  }

  private int slot(long sequence) {
    return (int) (sequence % ring.length());
  }

  /// Returns a reader of the current state, of the events in the buffer and of all later ones.
  ///
  /// @param onEvent is called after each new event by the thread that adds it; must not block
  /// @return nothing if there are too many readers
  public Optional<Reader> subscribe(Runnable onEvent) {
    if (readerCount.incrementAndGet() > maxReaders) {
      readerCount.decrementAndGet();
      return Optional.empty();
    }
    Reader reader = new Reader(onEvent);
    readers.add(reader);
    return Optional.of(reader);
  }

  /// A subscription. Only one thread may use it at a time.
  public final class Reader implements AutoCloseable {
    private final Runnable onEvent;
    private long read;

    /// Overwritten events that the reader has not read and that still hold.
    private final ArrayDeque<Delivered> stillCurrent = new ArrayDeque<>();

    private Reader(Runnable onEvent) {
      this.onEvent = onEvent;
    }

    /// Returns the next events, at most `max`. The list is empty if there are no new ones.
    public List<EventDelivery> next(int max) {
      List<EventDelivery> deliveries = new ArrayList<>();
      while (deliveries.size() < max && (!stillCurrent.isEmpty() || read < last)) {
        if (!stillCurrent.isEmpty()) {
          deliveries.add(stillCurrent.remove());
          continue;
        }
        Delivered next = ring.get(slot(read + 1));
        if (next.sequence() == read + 1) {
          deliveries.add(next);
          read++;
        } else {
          skipOverwritten(deliveries);
        }
      }
      return deliveries;
    }

    private void skipOverwritten(List<EventDelivery> deliveries) {
      long oldest = last - ring.length() + 1;
      stillCurrent.addAll(current.between(read, oldest));
      long missed = oldest - 1 - read - stillCurrent.size();
      if (missed > 0) {
        deliveries.add(new Missed(missed));
      }
      read = oldest - 1;
    }

    @Override
    public void close() {
      if (readers.remove(this)) {
        readerCount.decrementAndGet();
      }
    }
  }
}
