package io.quorate.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventDelivery.Delivered;
import io.quorate.runtime.event.EventDelivery.Missed;
import io.quorate.runtime.event.NodeEvent.DiskFull;
import io.quorate.runtime.event.NodeEvent.DiskSpaceFreed;
import io.quorate.runtime.event.NodeEvent.EpochChanged;
import io.quorate.runtime.event.NodeEvent.LeaderElected;
import io.quorate.runtime.event.NodeEvent.PeerConnected;
import io.quorate.runtime.event.NodeEvents.Reader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NodeEventsTest {
  private static final Instant AT = Instant.ofEpochMilli(5);
  private static final int KEPT = 4;
  private static final NodeId TWO = new NodeId(2);

  private final NodeEvents events = new NodeEvents(InstantSource.fixed(AT), KEPT, 2);

  @Test
  void a_reader_receives_buffered_and_later_events_in_order() {
    add(1, 2);
    Reader reader = reader();
    add(3, 3);
    assertThat(reader.next(10)).containsExactly(delivered(1), delivered(2), delivered(3));
    assertThat(reader.next(10)).isEmpty();
    add(4, 4);
    assertThat(reader.next(10)).containsExactly(delivered(4));
  }

  @Test
  void a_read_returns_at_most_the_requested_number_of_events() {
    Reader reader = reader();
    add(1, 3);
    assertThat(reader.next(2)).containsExactly(delivered(1), delivered(2));
    assertThat(reader.next(2)).containsExactly(delivered(3));
  }

  @Test
  void a_slow_reader_learns_how_many_events_it_missed() {
    Reader reader = reader();
    add(1, 1);
    assertThat(reader.next(10)).hasSize(1);
    add(2, 9);
    assertThat(reader.next(10))
        .containsExactly(new Missed(4), delivered(6), delivered(7), delivered(8), delivered(9));
  }

  @Test
  void a_late_reader_learns_how_many_events_it_missed() {
    add(1, 5);
    assertThat(reader().next(2)).containsExactly(new Missed(1), delivered(2));
  }

  @Test
  void current_events_are_delivered_even_after_they_were_overwritten() {
    Reader slow = reader();
    events.add(new PeerConnected(TWO));
    events.add(new DiskFull());
    events.add(new LeaderElected(1, 5, TWO));
    events.add(new DiskSpaceFreed());
    add(5, 9);
    Delivered connected = new Delivered(1, AT, new PeerConnected(TWO));
    Delivered elected = new Delivered(3, AT, new LeaderElected(1, 5, TWO));
    assertThat(reader().next(10))
        .containsExactly(
            new Missed(3),
            connected,
            elected,
            delivered(6),
            delivered(7),
            delivered(8),
            delivered(9));
    assertThat(slow.next(2)).containsExactly(new Missed(3), connected);
    add(10, 10);
    assertThat(slow.next(2)).containsExactly(elected, new Missed(1));
    assertThat(slow.next(2)).containsExactly(delivered(7), delivered(8));
  }

  @Test
  void readers_are_notified_until_they_are_closed() {
    AtomicInteger told = new AtomicInteger();
    Reader reader = events.subscribe(told::incrementAndGet).orElseThrow();
    add(1, 2);
    assertThat(told).hasValue(2);
    reader.close();
    add(3, 3);
    assertThat(told).hasValue(2);
  }

  @Test
  void the_number_of_readers_is_limited() {
    Reader first = reader();
    Reader second = reader();
    assertThat(events.subscribe(() -> {})).isEmpty();
    first.close();
    first.close();
    assertThat(events.subscribe(() -> {})).isPresent();
    assertThat(events.subscribe(() -> {})).isEmpty();
    second.close();
  }

  /// The writer never blocks, and a reader learns about every gap.
  @Test
  void a_concurrent_reader_accounts_for_every_event() throws InterruptedException {
    int count = 200_000;
    Reader reader = reader();
    Thread writer = Thread.ofPlatform().start(() -> add(1, count));
    List<EventDelivery> seen = new ArrayList<>();
    long read = 0;
    while (read < count) {
      for (EventDelivery each : reader.next(3)) {
        switch (each) {
          case Missed(var missed) -> read += missed;
          case Delivered delivered -> {
            read++;
            assertThat(delivered).isEqualTo(delivered(read));
          }
        }
        seen.add(each);
      }
    }
    writer.join();
    assertThat(reader.next(1)).isEmpty();
    assertThat(seen).isNotEmpty();
  }

  private Reader reader() {
    return events.subscribe(() -> {}).orElseThrow();
  }

  private void add(long from, long to) {
    for (long i = from; i <= to; i++) {
      events.add(new EpochChanged(7, i));
    }
  }

  private static Delivered delivered(long sequence) {
    return new Delivered(sequence, AT, new EpochChanged(7, sequence));
  }
}
