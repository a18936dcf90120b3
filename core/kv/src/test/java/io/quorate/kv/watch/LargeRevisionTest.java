package io.quorate.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.recording.Event;
import io.quorate.kv.recording.WatchLog;
import io.quorate.kv.state.KvStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Old values can be much larger than the changes that replace them, and one revision can change
/// any number of keys. A delivery loads only some of that.
class LargeRevisionTest {
  private static final int VALUE = 100_000;

  private final KvStore store = new KvStore();
  private final WatchLimits limits = new WatchLimits(3_000_000);
  private final List<Runnable> waiting = new ArrayList<>();
  private final Watchers<Event> watchers =
      new Watchers<>(this::encode, 1, limits, this::whenMemory);
  private final WatchLog client = new WatchLog();
  private final WatchStream<Event> stream = watchers.open(client);
  private long loaded;
  private boolean hasMemory = true;

  /// The key whose value cannot be read at present.
  private Bytes damaged = Bytes.EMPTY;

  private Event encode(io.quorate.kv.KeyValue change, io.quorate.kv.KeyValue replaced) {
    if (change.key().equals(damaged)) {
      throw new UnavailableValueException("planned", new IOException());
    }
    loaded += change.value().length() + (replaced == null ? 0 : replaced.value().length());
    return new Event(change, replaced);
  }

  private void whenMemory(Runnable action) {
    if (hasMemory) {
      action.run();
    } else {
      waiting.add(action);
    }
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      store.apply(new Command.Put(key(i), Bytes.wrap(new byte[VALUE])));
    }
    advance();
    client.deliveries.clear();
    loaded = 0;
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k%03d".formatted(number));
  }

  private void deleteAll() {
    store.apply(new Command.DeleteRange(Bytes.utf8("k"), Bytes.utf8("l"), false));
  }

  private void advance() {
    while (watchers.advance(store.changes())) {}
  }

  private static WatchRequest request(long from, boolean parts) {
    return new WatchRequest(Bytes.utf8("k"), Bytes.utf8("l"), from, true, true, true, false, parts);
  }

  @Test
  void a_delivery_counts_the_values_that_were_replaced() {
    fill(50);
    for (int i = 0; i < 50; i++) {
      store.apply(new Command.Put(key(i), Bytes.utf8("small")));
    }
    watchers.create(stream, 1, request(0, false));
    advance();
    assertThat(client.watcher(1).events).hasSize(50);
    assertThat(client.deliveries).allMatch(events -> events.size() == 1);
  }

  @Test
  void a_revision_comes_in_parts_that_the_client_can_receive() {
    fill(50);
    watchers.create(stream, 1, request(0, true));
    watchers.create(stream, 2, request(0, true));
    deleteAll();
    store.apply(new Command.Put(key(1), Bytes.utf8("new")));
    watchers.advance(store.changes());
    client.ready = false;
    loaded = 0;
    advance();
    assertThat(loaded).isZero();
    client.ready = true;
    watchers.resume(stream);
    advance();
    assertThat(client.parts).hasSize(8).allMatch(size -> size == 11);
    assertThat(client.watcher(1).events).hasSize(51).isEqualTo(client.watcher(2).events);
    assertThat(client.watcher(1).events)
        .allMatch(event -> event.replaced() != null == event.kv().isDeletion());
  }

  @Test
  void clients_that_accept_no_parts_get_one_message_up_to_a_limit() {
    fill(50);
    watchers.create(stream, 1, request(0, false));
    watchers.create(
        stream, 2, new WatchRequest(key(0), key(20), 0, true, true, true, false, false));
    watchers.create(stream, 3, new WatchRequest(Bytes.utf8("k"), Bytes.utf8("l"), 0));
    deleteAll();
    advance();
    assertThat(client.tooLarge).containsExactly(store.revision());
    assertThat(watchers.has(stream, 1)).isFalse();
    assertThat(client.deliveries).extracting(List::size).containsExactlyInAnyOrder(20, 50);
    assertThat(loaded).isLessThan(10_000_000);
    store.apply(new Command.Put(key(1), Bytes.utf8("new")));
    advance();
    assertThat(client.watcher(2).events).hasSize(21);
  }

  /// Each of them wants other keys, so that the events are not shared.
  @Test
  void the_events_of_many_watchers_are_not_in_memory_at_once() {
    fill(50);
    for (int i = 0; i < 50; i++) {
      watchers.create(
          stream, i + 1, new WatchRequest(key(i), Bytes.EMPTY, 0, true, true, true, false, false));
    }
    deleteAll();
    long most = 0;
    boolean isMore = true;
    while (isMore) {
      long before = loaded;
      isMore = watchers.advance(store.changes());
      most = Math.max(most, loaded - before);
    }
    assertThat(client.watchers.values()).allMatch(watcher -> watcher.events.size() == 1);
    assertThat(most).isLessThan(5_000_000);
  }

  @Test
  void a_client_without_memory_for_a_message_gets_it_later() {
    fill(20);
    watchers.create(stream, 1, request(0, false));
    deleteAll();
    client.bytesMax = 1_500_000;
    advance();
    assertThat(client.deliveries).isEmpty();
    client.bytesMax = 3_000_000;
    advance();
    assertThat(client.deliveries).hasSize(1);
  }

  @Test
  void others_go_on_while_a_message_waits_for_memory() {
    fill(20);
    watchers.create(stream, 1, request(0, false));
    watchers.create(stream, 2, new WatchRequest(Bytes.utf8("x"), Bytes.EMPTY, 0));
    hasMemory = false;
    deleteAll();
    store.apply(new Command.Put(Bytes.utf8("x"), Bytes.EMPTY));
    advance();
    assertThat(client.watcher(2).events).hasSize(1);
    assertThat(client.watcher(1).events).isEmpty();
    store.apply(new Command.Put(key(1), Bytes.utf8("new")));
    store.apply(new Command.Compact(store.revision() - 1, false));
    advance();
    waiting.removeFirst().run();
    advance();
    assertThat(client.watcher(1).events).hasSize(21);
    assertThat(waiting).isEmpty();
  }

  @Test
  void nothing_is_loaded_for_clients_that_have_gone_meanwhile() {
    fill(20);
    watchers.create(stream, 1, request(0, false));
    hasMemory = false;
    deleteAll();
    advance();
    watchers.close(stream);
    waiting.removeFirst().run();
    assertThat(loaded).isLessThan(1_500_000);
  }

  @Test
  void a_compaction_takes_nothing_from_clients_that_keep_up() {
    fill(50);
    watchers.create(stream, 1, request(0, true));
    WatchLog slow = new WatchLog();
    WatchStream<Event> slowStream = watchers.open(slow);
    watchers.create(slowStream, 1, request(0, true));
    watchers.create(slowStream, 2, new WatchRequest(Bytes.utf8("x"), Bytes.EMPTY, 0));
    deleteAll();
    watchers.advance(store.changes());
    assertThat(slow.parts).hasSize(1);
    slow.ready = false;
    store.apply(new Command.Put(Bytes.utf8("x"), Bytes.EMPTY));
    while (watchers.revision() < store.revision()) {
      watchers.advance(store.changes());
    }
    assertThat(client.watcher(1).events).hasSizeLessThan(50);
    store.apply(new Command.Compact(store.revision(), false));
    advance();
    assertThat(client.watcher(1).events).hasSize(50).allMatch(event -> event.replaced() != null);
    assertThat(slow.watcher(1).compacted).isEqualTo(store.revision());
    slow.ready = true;
    watchers.resume(slowStream);
    advance();
    assertThat(slow.watcher(2).events).as("a quiet watcher of the same client").hasSize(1);
  }

  /// The first parts may have been read from a state that will never be repaired.
  @Test
  void a_revision_with_a_damaged_value_begins_again_when_it_is_repaired() {
    fill(20);
    watchers.create(stream, 1, request(0, false));
    WatchLog other = new WatchLog();
    watchers.create(watchers.open(other), 1, request(0, true));
    damaged = key(15);
    deleteAll();
    advance();
    assertThat(client.deliveries).isEmpty();
    assertThat(other.parts).hasSize(1);
    assertThat(other.hasEnded).isTrue();
    watchers.resumeInterrupted(store.changes());
    advance();
    assertThat(client.deliveries).isEmpty();
    damaged = Bytes.EMPTY;
    watchers.resumeInterrupted(store.changes());
    advance();
    assertThat(client.watcher(1).events).hasSize(20);
    assertThat(client.hasEnded).isFalse();
  }

  @Test
  void a_watcher_can_be_cancelled_between_two_parts() {
    fill(50);
    watchers.create(stream, 1, request(0, true));
    watchers.create(stream, 2, new WatchRequest(Bytes.utf8("x"), Bytes.EMPTY, 0));
    deleteAll();
    watchers.advance(store.changes());
    watchers.advance(store.changes());
    store.apply(new Command.Put(Bytes.utf8("x"), Bytes.EMPTY));
    client.ready = false;
    advance();
    assertThat(watchers.isDivided(stream)).isTrue();
    watchers.cancel(stream, 1);
    assertThat(watchers.isDivided(stream)).isFalse();
    client.ready = true;
    watchers.resume(stream);
    watchers.create(stream, 1, request(0, true));
    advance();
    assertThat(client.watcher(2).events).hasSize(1);
    assertThat(client.watcher(1).events).hasSizeLessThan(50);
  }
}
