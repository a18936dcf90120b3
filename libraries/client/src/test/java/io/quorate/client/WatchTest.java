package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.bytes.Bytes;
import io.quorate.client.FakeWatchNode.Watcher;
import io.quorate.client.timer.Timers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WatchTest {
  private static final Endpoint FIRST = new Endpoint("first", 1);
  private static final Endpoint SECOND = new Endpoint("second", 2);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("k"));

  private final FakeWatchNode first = new FakeWatchNode();
  private final FakeWatchNode second = new FakeWatchNode();
  private final EtcdClient client =
      new EtcdClient(
          new Nodes(List.of(FIRST, SECOND), List.of(first.connection(), second.connection())),
          TIMEOUT);

  WatchTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  @Test
  void changes_are_returned_in_order() throws Exception {
    CompletableFuture<Watch> starting = client.watchAsync(KEYS, WatchOptions.DEFAULT);
    Watcher watcher = first.next();
    assertThat(starting).isNotDone();
    watcher.created(7);
    try (Watch watch = starting.get()) {
      watcher.put(8, 8, 9).put(12);
      assertThat(revisions(watch.next())).containsExactly(8L, 8L, 9L);
      assertThat(revisions(watch.next())).containsExactly(12L);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Status.Code.class,
      names = {"UNAVAILABLE", "INTERNAL"})
  void after_a_lost_connection_the_next_node_continues(Status.Code code) throws Exception {
    Started started = start();
    Watch watch = started.watch();
    started.node().put(5).put(6);
    assertThat(revisions(watch.next())).containsExactly(5L);
    started.node().fail(code.toStatus());

    Watcher next = second.next();
    assertThat(next.request().getStartRevision()).as("6 has arrived already").isEqualTo(7);
    next.created(9).put(8);
    assertThat(revisions(watch.next())).containsExactly(6L);
    assertThat(revisions(watch.next())).containsExactly(8L);
  }

  /// Its revisions would mean nothing in another keyspace with the same name.
  @Test
  void a_watch_that_continues_names_the_group_of_its_keyspace() throws Exception {
    Started started = start();
    assertThat(first.namedGroup).isEmpty();
    started.node().fail(Status.UNAVAILABLE);
    Watcher next = second.next();
    assertThat(second.namedGroup).isEqualTo("1000");
    next.fail(Status.NOT_FOUND.withDescription("quorate: keyspace 'k' was dropped"));
    assertThatThrownBy(started.watch()::next)
        .isInstanceOf(EtcdException.class)
        .hasMessageContaining("was dropped");
  }

  /// The cluster was restored, or has lost changes. The server reports them as compacted.
  @Test
  void a_watch_continues_in_another_history_only_after_it_has_reported_missing_changes()
      throws Exception {
    Started started = start();
    assertThat(first.namedHistory).isEqualTo("name");
    second.history = "78";
    started.node().fail(Status.UNAVAILABLE);
    Watcher next = second.next();
    assertThat(second.namedHistory).isEqualTo("77");
    next.created(3).fail(Status.UNAVAILABLE);
    next = first.next();
    assertThat(first.namedHistory).as("it may have missed the report").isEqualTo("77");
    next.created(3).send(Watcher.response(0).setCanceled(true).setCompactRevision(3));
    assertThat(started.watch().next()).isEqualTo(new WatchResult.Compacted(3));
    assertThat(first.next().request().getStartRevision()).isEqualTo(3);
    assertThat(first.namedHistory).isEqualTo("name");
  }

  @Test
  void a_watch_without_changes_continues_after_the_revision_at_which_it_began() throws Exception {
    Started started = start();
    started.node().fail(Status.UNAVAILABLE);
    assertThat(second.next().request().getStartRevision()).isEqualTo(5);
  }

  @Test
  void a_quiet_watch_continues_after_the_last_reported_progress() throws Exception {
    Started started = start();
    started.node().send(Watcher.response(900)).fail(Status.UNAVAILABLE);
    assertThat(second.next().request().getStartRevision()).isEqualTo(901);
  }

  @Test
  void a_compaction_is_reported_and_the_watch_continues_behind_it() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    started.node().send(Watcher.response(0).setCanceled(true).setCompactRevision(50));
    assertThat(watch.next()).isEqualTo(new WatchResult.Compacted(50));
    Watcher next = first.next();
    assertThat(next.request().getStartRevision()).isEqualTo(50);
    next.created(60).put(50);
    assertThat(revisions(watch.next())).containsExactly(50L);
  }

  @Test
  void a_divided_revision_is_returned_as_a_whole() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    started.node().putDivided(5, 6).putDivided(6, 6).put(6, 7);
    assertThat(revisions(watch.next())).containsExactly(5L);
    assertThat(revisions(watch.next())).containsExactly(6L, 6L, 6L, 6L, 7L);
  }

  @Test
  void half_a_revision_is_fetched_again_after_a_lost_connection() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    started.node().putDivided(5, 6);
    assertThat(revisions(watch.next())).containsExactly(5L);
    started.node().fail(Status.UNAVAILABLE);
    Watcher next = second.next();
    assertThat(next.request().getStartRevision()).isEqualTo(6);
    next.created(9).put(6, 6);
    assertThat(revisions(watch.next())).containsExactly(6L, 6L);
  }

  @Test
  void only_one_result_is_fetched_in_advance() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    assertThat(started.node().client().isReady()).isTrue();
    started.node().put(5);
    assertThat(started.node().client().isReady()).isFalse();
    watch.next();
    assertThat(started.node().client().isReady()).isTrue();
  }

  @Test
  void a_caller_that_gives_up_loses_nothing() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    CompletableFuture<WatchResult> abandoned = watch.nextAsync();
    abandoned.cancel(false);
    Thread.currentThread().interrupt();
    assertThatThrownBy(watch::next).isInstanceOf(InterruptedException.class);
    started.node().put(5);
    assertThat(revisions(watch.next())).containsExactly(5L);
  }

  @Test
  void an_error_that_no_node_can_mend_ends_the_watch() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    started.node().put(5).fail(Status.PERMISSION_DENIED.withDescription("etcdserver: no"));
    assertThat(revisions(watch.next())).as("changes before the error").containsExactly(5L);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(watch::next)
          .isInstanceOf(EtcdException.class)
          .hasMessage("first:1: PERMISSION_DENIED: etcdserver: no");
    }
  }

  @Test
  void a_refused_watch_does_not_start() throws Exception {
    CompletableFuture<Watch> starting = client.watchAsync(KEYS, WatchOptions.DEFAULT);
    first
        .next()
        .send(
            Watcher.response(1)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason("mvcc: watcher range is empty"));
    assertThat(starting)
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("watcher range is empty");
  }

  @Test
  void a_watch_that_no_node_accepts_fails_in_time() {
    var nowhere = InProcessChannelBuilder.forName("nobody is here").directExecutor().build();
    try (EtcdClient lonely =
        new EtcdClient(new Nodes(List.of(FIRST), List.of(nowhere)), Duration.ofMillis(200))) {
      assertThatThrownBy(() -> lonely.watch(KEYS))
          .isInstanceOf(EtcdException.class)
          .hasMessageStartingWith("first:1: UNAVAILABLE");
    }
  }

  /// The thread that tells the program may begin after the timeout.
  @Test
  void a_watch_that_was_accepted_in_time_lasts_although_its_caller_learns_that_late()
      throws Exception {
    Duration timeout = Duration.ofMillis(50);

    first.confirmsAt = 4;
    try (Nodes nodes = new Nodes(List.of(FIRST), List.of(first.connection()))) {
      var accepted = Watch.start(new UnaryCalls(nodes, timeout), KEYS, WatchOptions.DEFAULT);
      Timers.after(timeout.multipliedBy(2), Runnable::run, () -> {}).join();
      first.next().put(5);
      assertThat(revisions(accepted.get().next())).containsExactly(5L);
    }
  }

  @Test
  @Timeout(20)
  void a_watch_ends_when_the_program_completes_its_future() throws Exception {
    CompletableFuture<Watch> starting = client.watchAsync(KEYS, WatchOptions.DEFAULT);
    Watcher watcher = first.next();
    starting.complete(null);
    while (!watcher.client().isCancelled()) {
      Thread.onSpinWait();
    }
  }

  @Test
  void closing_ends_the_callers_that_wait() throws Exception {
    Started started = start();
    Watch watch = started.watch();
    CompletableFuture<WatchResult> waiting = watch.nextAsync();
    watch.close();
    assertThat(waiting).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("CANCELLED");
    assertThatThrownBy(watch::next).isInstanceOf(EtcdException.class);
    assertThat(started.node().client().isCancelled()).isTrue();
  }

  @Test
  void closing_the_client_ends_its_watches() throws Exception {
    Watch watch = start().watch();
    client.close();
    assertThatThrownBy(watch::next).isInstanceOf(EtcdException.class);
  }

  /// A watch, and its other end at the first node.
  private record Started(Watch watch, Watcher node) {}

  private Started start() throws Exception {
    CompletableFuture<Watch> starting = client.watchAsync(KEYS, WatchOptions.DEFAULT);
    Watcher node = first.next().created(4);
    return new Started(starting.get(), node);
  }

  private static List<Long> revisions(WatchResult result) {
    return ((WatchResult.Changed) result).events().stream().map(WatchEvent::revision).toList();
  }
}
