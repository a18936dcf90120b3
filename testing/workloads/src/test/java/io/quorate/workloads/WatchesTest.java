package io.quorate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WatchesTest {
  private static final Map<Long, String> ACKNOWLEDGED = Map.of(2L, "v2", 4L, "v4");

  @Test
  void a_watcher_may_see_writes_that_nobody_has_acknowledged() {
    assertThat(objection(2, 3, 4)).isEmpty();
  }

  @Test
  void a_missing_a_repeated_and_an_early_event_break_the_promise() {
    assertThat(objection(2, 3)).get().asString().contains("v4", "got nothing");
    assertThat(objection(2, 2, 4)).get().asString().contains("got revision 2 after 2");
    assertThat(objection(4, 2)).get().asString().contains("got revision 2 after 4");
  }

  /// Somebody has discarded the history up to revision 3 before the watcher had it.
  @Test
  void what_was_discarded_may_be_missing_and_nothing_else() {
    Watches.Seen watcher = new Watches.Seen("node1");
    watcher.add(new WatchResult.Compacted(3));
    assertThat(watcher.objection(ACKNOWLEDGED)).get().asString().contains("v4", "got nothing");

    watcher.add(new WatchResult.Changed(4, List.of(put(4))));
    assertThat(watcher.objection(ACKNOWLEDGED)).isEmpty();
  }

  private static Optional<String> objection(long... revisions) {
    List<WatchEvent> events = LongStream.of(revisions).mapToObj(WatchesTest::put).toList();
    return Watches.objection("node1", events, ACKNOWLEDGED);
  }

  private static WatchEvent put(long revision) {
    Bytes key = Bytes.utf8("k");
    return new WatchEvent.Put(
        new KeyValue(key, Bytes.utf8("v" + revision), revision, revision, 1, 0), Optional.empty());
  }
}
