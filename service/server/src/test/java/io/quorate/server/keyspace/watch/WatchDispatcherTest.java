package io.quorate.server.keyspace.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Changes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.watch.WatchOutput;
import io.quorate.kv.watch.WatchRequest;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WatchDispatcherTest {
  private final KvStore store = new KvStore();
  private final ChangeFeed feed = new ChangeFeed(store.changes());
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final WatchDispatcher<String> dispatcher =
      new WatchDispatcher<>(feed, tasks::add, (change, _) -> encode(change));
  private boolean isDamaged;

  private String encode(KeyValue change) {
    if (isDamaged) {
      throw new UnavailableValueException("planned", new IOException());
    }
    return change.key().toString();
  }

  private void put(String key) {
    store.apply(new Command.Put(Bytes.utf8(key), Bytes.EMPTY));
    feed.publish(store.changes());
  }

  private void run() {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  private Client client() {
    Client client = new Client();
    dispatcher.submit(watchers ->
        watchers.create(
            watchers.open(client), 1, new WatchRequest(Bytes.utf8("k"), Bytes.EMPTY, 0)));
    return client;
  }

  /// A client whose connection may fail.
  private static final class Client implements WatchOutput<String> {
    final List<String> events = new ArrayList<>();
    boolean isBroken;
    boolean hasEnded;

    @Override
    public boolean isReady(long bytes) {
      return true;
    }

    @Override
    public void created(long id, long revision) {}

    @Override
    public void events(long id, long revision, List<String> more) {
      if (isBroken) {
        throw new OutOfMemoryError("planned");
      }
      events.addAll(more);
    }

    @Override
    public void part(long id, long revision, List<String> more) {}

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
    public void progress(long revision) {}

    @Override
    public void ended(String reason) {
      hasEnded = true;
      if (isBroken) {
        throw new IllegalStateException("call already closed");
      }
    }
  }

  @Test
  void after_a_failure_all_clients_can_begin_anew() {
    Client broken = client();
    Client other = client();
    run();
    broken.isBroken = true;
    put("k");
    run();
    assertThat(broken.hasEnded).isTrue();
    assertThat(other.hasEnded).isTrue();
    Client later = client();
    run();
    put("k");
    run();
    assertThat(later.events).hasSize(1);
  }

  @Test
  void a_request_that_fails_harms_no_others() {
    dispatcher.submit(_ -> {
      throw new IllegalStateException("planned");
    });
    Client client = client();
    run();
    put("k");
    run();
    assertThat(client.events).hasSize(1);
  }

  @Test
  void only_few_events_are_short_work() {
    client();
    assertThat(isShort(tasks.element())).isFalse(); // the new watcher may need the history
    run();
    put("k");
    assertThat(isShort(tasks.element())).isTrue();
    for (int i = 0; i < 1000; i++) {
      put("k");
    }
    assertThat(isShort(tasks.element())).isFalse();
  }

  private static boolean isShort(Runnable task) {
    return ((Delivery) task).isShort();
  }

  /// Each attempt reads the damaged file, and may wait for the disk.
  @Test
  void watchers_wait_for_a_repair_without_work() {
    Client client = client();
    run();
    isDamaged = true;
    for (int i = 0; i < 2000; i++) {
      put("k");
    }
    for (int i = 0; i < 10 && !tasks.isEmpty(); i++) {
      tasks.remove().run();
    }
    assertThat(tasks).isEmpty();
    feed.publish(store.changes());
    assertThat(isShort(tasks.element())).isFalse();
    isDamaged = false;
    run();
    assertThat(client.events).hasSize(2000);
  }

  /// Changes before a compaction are read from a state that is never repaired.
  @Test
  void a_value_that_only_a_former_state_lacks_is_delivered_at_once() {
    Client client = client();
    run();
    put("k");
    store.apply(new Command.Compact(store.revision(), false));
    isDamaged = true;
    feed.publish(store.changes());
    tasks.remove().run();
    isDamaged = false;
    run();
    assertThat(client.events).hasSize(1);
  }

  @Test
  void a_dropped_keyspace_ends_its_watchers_and_frees_its_memory() {
    Client client = client();
    run();
    put("k");
    WeakReference<Changes> changes = new WeakReference<>(feed.latest());
    feed.end();
    run();
    assertThat(client.events).hasSize(1);
    assertThat(client.hasEnded).isTrue();
    System.gc();
    assertThat(changes.get()).isNull();
  }

  /// There may be a thousand keyspaces, and those that were dropped keep their dispatcher.
  @Test
  void events_that_were_delivered_take_no_memory() {
    Client client = client();
    run();
    put("k");
    run();
    WeakReference<String> event = new WeakReference<>(client.events.removeFirst());
    System.gc();
    assertThat(event.get()).isNull();
  }

  @Test
  void a_server_that_stops_ends_all_watchers_and_later_ones() {
    Client client = client();
    run();
    dispatcher.stop("planned");
    run();
    assertThat(client.hasEnded).isTrue();
    Client later = client();
    run();
    assertThat(later.hasEnded).isTrue();
  }
}
