package io.quorate.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.recording.Event;
import io.quorate.kv.recording.WatchLog;
import io.quorate.kv.state.KvStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WatchersTest {
  private final KvStore store = new KvStore();
  private final Watchers<Event> watchers = new Watchers<>(Event::new, 1);
  private final WatchLog client = new WatchLog();
  private final WatchStream<Event> stream = watchers.open(client);

  private void apply(Command command) {
    store.apply(command);
  }

  private void put(String key, String value) {
    apply(new Command.Put(Bytes.utf8(key), Bytes.utf8(value)));
  }

  private void advance() {
    while (watchers.advance(store.changes())) {}
  }

  private void watch(long id, String key, String end, long from) {
    watchers.create(stream, id, new WatchRequest(Bytes.utf8(key), Bytes.utf8(end), from));
  }

  private List<String> seenBy(long id) {
    return client.watcher(id).events.stream()
        .map(event ->
            event.kv().key().toUtf8()
                + (event.kv().isDeletion() ? " deleted" : "=" + event.kv().value().toUtf8()))
        .toList();
  }

  @Test
  void a_watcher_sees_the_changes_of_its_keys_only() {
    watch(1, "b", "", 0);
    watch(2, "a", "c", 0);
    watch(3, "b", "\0", 0);
    put("a", "1");
    put("b", "2");
    put("c", "3");
    apply(new Command.DeleteRange(Bytes.utf8("a"), Bytes.utf8("z"), false));
    advance();
    assertThat(seenBy(1)).containsExactly("b=2", "b deleted");
    assertThat(seenBy(2)).containsExactly("a=1", "b=2", "a deleted", "b deleted");
    assertThat(seenBy(3)).containsExactly("b=2", "c=3", "b deleted", "c deleted");
  }

  @Test
  void a_watcher_starts_after_the_revision_that_it_is_told() {
    put("a", "1");
    advance();
    watch(1, "a", "", 0);
    assertThat(client.watcher(1).created).isEqualTo(2);
    put("a", "2");
    advance();
    assertThat(seenBy(1)).containsExactly("a=2");
  }

  @Test
  void a_watcher_can_start_in_the_past_and_in_the_future() {
    put("a", "1");
    put("a", "2");
    advance();
    watch(1, "a", "", 2);
    watch(2, "a", "", 5);
    advance();
    assertThat(seenBy(1)).containsExactly("a=1", "a=2");
    put("a", "3");
    put("a", "4");
    advance();
    assertThat(seenBy(1)).containsExactly("a=1", "a=2", "a=3", "a=4");
    assertThat(seenBy(2)).containsExactly("a=4");
  }

  /// One revision can have a million events for a thousand clients.
  @Test
  void watchers_of_the_same_keys_share_the_memory_of_their_events() {
    watch(1, "a", "z", 0);
    watch(2, "a", "z", 4);
    watch(3, "a", "z", 0);
    put("a", "1");
    put("b", "2");
    advance();
    assertThat(client.deliveries).hasSize(2);
    assertThat(client.deliveries.get(0)).isSameAs(client.deliveries.get(1));
    put("c", "3");
    put("d", "4");
    advance();
    assertThat(client.deliveries).hasSize(5);
    assertThat(client.deliveries.get(2))
        .isSameAs(client.deliveries.get(3))
        .isSameAs(client.deliveries.get(4));
    assertThat(seenBy(1)).containsExactly("a=1", "b=2", "c=3", "d=4");
    assertThat(seenBy(2)).containsExactly("c=3", "d=4");
  }

  @Test
  void the_events_of_a_revision_come_together() {
    watch(1, "a", "z", 0);
    Command.Txn txn =
        new Command.Txn(
            List.of(),
            List.of(
                new Command.Put(Bytes.utf8("a"), Bytes.EMPTY),
                new Command.Put(Bytes.utf8("b"), Bytes.EMPTY)),
            List.of());
    for (int i = 0; i < 3000; i++) {
      apply(txn);
    }
    advance();
    assertThat(client.deliveries).hasSizeGreaterThan(1);
    assertThat(client.deliveries)
        .allSatisfy(events ->
            assertThat(
                    events.stream().filter(each -> each.revision() == events.getLast().revision()))
                .hasSize(2));
  }

  @Test
  void a_slow_client_continues_where_it_stopped_and_holds_up_nobody() {
    WatchLog slow = new WatchLog();
    WatchStream<Event> slowStream = watchers.open(slow);
    WatchRequest all = new WatchRequest(Bytes.utf8("a"), Bytes.utf8("z"), 0);
    watchers.create(slowStream, 1, all);
    watchers.create(stream, 1, all);
    put("a", "1");
    advance();
    slow.ready = false;
    put("a", "2");
    put("b", "3");
    advance();
    assertThat(client.watcher(1).events).hasSize(3);
    assertThat(slow.watcher(1).events).hasSize(1);
    slow.ready = true;
    watchers.resume(slowStream);
    advance();
    put("c", "4");
    advance();
    assertThat(slow.watcher(1).events).isEqualTo(client.watcher(1).events).hasSize(4);
  }

  @Test
  void a_watcher_that_has_missed_compacted_changes_ends() {
    put("a", "1");
    put("a", "2");
    put("a", "3");
    advance();
    apply(new Command.Compact(3, false));
    watch(1, "a", "", 2);
    watch(2, "a", "", 3);
    advance();
    assertThat(client.watcher(1).compacted).isEqualTo(3);
    assertThat(seenBy(2)).containsExactly("a=2", "a=3");
    assertThat(watchers.has(stream, 1)).isFalse();
  }

  @Test
  void a_cancelled_watcher_sees_nothing_more() {
    watch(1, "a", "", 0);
    watch(2, "a", "", 0);
    watchers.cancel(stream, 1);
    put("a", "1");
    advance();
    assertThat(client.watcher(1).cancelled).isTrue();
    assertThat(seenBy(1)).isEmpty();
    assertThat(seenBy(2)).hasSize(1);
    watchers.cancel(stream, 3); // unknown: nothing happens
  }

  @Test
  void an_event_is_encoded_once_for_all_that_want_the_same() {
    int[] encoded = {0};
    Watchers<Integer> counting = new Watchers<>((_, _) -> ++encoded[0], 1);
    for (int client = 0; client < 10; client++) {
      counting.create(
          counting.open(new Unread(new AtomicBoolean(true))),
          client,
          new WatchRequest(
              Bytes.utf8("a"), Bytes.EMPTY, 0, client % 2 == 0, true, true, false, false));
    }
    put("a", "1");
    put("a", "2");
    while (counting.advance(store.changes())) {}
    assertThat(encoded[0]).isEqualTo(3); // the second one also with the value that it has replaced
  }

  /// Each begins at another time.
  @Test
  void new_events_do_not_wait_for_many_clients_that_catch_up() {
    for (int i = 0; i < 32_000; i++) {
      put("old", "1");
    }
    advance();
    for (int id = 0; id < 30; id++) {
      watch(id, "old", "", 2);
      watchers.advance(store.changes());
    }
    long before = client.deliveries.stream().mapToLong(List::size).sum();
    watchers.advance(store.changes());
    long after = client.deliveries.stream().mapToLong(List::size).sum();
    assertThat(after - before).isBetween(1000L, 16_000L);
    advance();
    assertThat(client.watchers.values()).allMatch(watcher -> watcher.events.size() == 32_000);
  }

  private record Unread(AtomicBoolean ready) implements WatchOutput<Integer> {
    @Override
    public boolean isReady(long bytes) {
      return ready.get();
    }

    @Override
    public void created(long id, long revision) {}

    @Override
    public void events(long id, long revision, List<Integer> events) {}

    @Override
    public void part(long id, long revision, List<Integer> events) {}

    @Override
    public void tooLarge(long id, long revision) {}

    @Override
    public void compacted(long id, long compactRevision) {}

    @Override
    public void lost(long id) {}

    @Override
    public void cancelled(long id, long revision) {}

    @Override
    public void progress(long id, long revision) {}

    @Override
    public void ended(String reason) {}

    @Override
    public void progress(long revision) {}
  }

  @Test
  void a_client_learns_its_progress_only_if_all_its_watchers_have_everything() {
    watch(1, "a", "", 0);
    put("b", "1");
    advance();
    watchers.requestProgress(stream);
    assertThat(client.progress).containsExactly(2L);
    watch(2, "a", "", 9);
    watchers.requestProgress(stream);
    watchers.cancel(stream, 2);
    client.ready = false;
    put("a", "1");
    advance();
    watchers.requestProgress(stream);
    assertThat(client.progress).containsExactly(2L);
    client.ready = true;
    watchers.resume(stream);
    watchers.requestProgress(stream);
    assertThat(client.progress).containsExactly(2L);
    advance();
    watchers.requestProgress(stream);
    assertThat(client.progress).containsExactly(2L, 3L);
  }

  @Test
  void only_quiet_watchers_report_progress_and_only_if_asked() {
    watchers.create(
        stream,
        1,
        new WatchRequest(Bytes.utf8("a"), Bytes.EMPTY, 0, false, true, true, true, false));
    watch(2, "a", "", 0);
    put("a", "1");
    advance();
    watchers.reportProgress();
    assertThat(client.watcher(1).progress).isEmpty();
    put("b", "1");
    advance();
    watchers.reportProgress();
    assertThat(client.watcher(1).progress).containsExactly(3L);
    assertThat(client.watcher(2).progress).isEmpty();
  }
}
