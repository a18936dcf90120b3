package io.quorate.zookeeper.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.zookeeper.wire.WatchEvent.Change;
import io.quorate.zookeeper.wire.WatchKind;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WatchesTest {
  private final Map<String, Long> memory = new HashMap<>();
  private final Watches<String> watches =
      new Watches<>((watcher, bytes) -> memory.merge(watcher, bytes, Long::sum));

  @Test
  void watches_of_single_changes_report_once_and_others_stay() {
    watches.add(WatchKind.DATA, "/a", "one");
    watches.add(WatchKind.PERSISTENT, "/a", "two");
    watches.add(WatchKind.RECURSIVE, "/", "three");
    assertThat(watches.changed(Change.DATA, "/a")).containsExactlyInAnyOrder("one", "two", "three");
    assertThat(watches.changed(Change.DATA, "/a")).containsExactlyInAnyOrder("two", "three");
    assertThat(watches.changed(Change.CHILDREN, "/a")).containsExactly("two");
    assertThat(watches.changed(Change.CREATED, "/a/b/c")).containsExactly("three");
  }

  @Test
  void nothing_remains_of_a_watcher_that_has_gone() {
    for (String watcher : new String[] {"one", "two", "three"}) {
      WatchKind.ALL.forEach(kind -> watches.add(kind, "/a", watcher));
    }
    assertThat(watches.add(WatchKind.DATA, "/a", "one")).isFalse();
    assertThat(watches.count()).isEqualTo(12);
    assertThat(watches.watcherCount()).isEqualTo(3);
    assertThat(watches.remove(WatchKind.DATA, "/a", "two")).isTrue();
    assertThat(watches.remove(WatchKind.DATA, "/a", "two")).isFalse();
    assertThat(watches.changed(Change.DELETED, "/a"))
        .containsExactlyInAnyOrder("one", "two", "three");
    for (String watcher : new String[] {"one", "two", "three"}) {
      watches.removeAll(watcher);
      assertThat(memory).containsEntry(watcher, 0L);
    }
    assertThat(watches.isEmpty()).isTrue();
    assertThat(watches.pathCount()).isZero();
  }
}
