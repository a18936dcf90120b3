package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchResult;
import io.quorate.client.Written;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A client of a real cluster whose nodes are killed and restarted.
class ClientFailoverTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int PUTS_PER_NODE = 100;

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start(3);

  private final EtcdClient client = EtcdClient.of(SERVER.endpoints(), Duration.ofSeconds(20));

  @AfterEach
  void close() {
    client.close();
    SERVER.reset();
  }

  @SlowTest
  @Test
  void a_watch_returns_each_change_once() throws InterruptedException {
    try (Watch watch = client.watch(KeyRange.key(KEY))) {
      List<Long> written = new ArrayList<>();
      List<Long> seen = new ArrayList<>();
      for (QuorateNode node : SERVER.nodes()) {
        putMany(written);
        node.kill();
        putMany(written);
        node.start();
      }
      while (!seen.contains(written.getLast())) {
        WatchResult.Changed changed = (WatchResult.Changed) watch.next();
        changed.events().stream().map(WatchEvent::revision).forEach(seen::add);
      }
      assertThat(seen).doesNotHaveDuplicates().isSorted().containsAll(written);
    }
  }

  /// The outcome of some puts may be unknown.
  private void putMany(List<Long> revisions) {
    int before = revisions.size();
    while (revisions.size() < before + PUTS_PER_NODE) {
      if (client.put(KEY, KEY) instanceof Outcome.Done<Written>(Written put)) {
        revisions.add(put.revision());
      }
    }
  }

  @Test
  void a_lease_outlives_its_leader_and_ends_when_it_is_closed() {
    Lease lease = client.lease(Duration.ofSeconds(5));
    assertThat(client.put(KEY, KEY, lease)).isInstanceOf(Outcome.Done.class);
    QuorateNode leader = SERVER.leader();
    leader.kill();
    SERVER.leader();
    leader.start();
    assertThat(client.get(KEY, ReadLevel.LINEARIZABLE).first().orElseThrow().lease())
        .isEqualTo(lease.id());
    assertThat(lease.isAlive()).isTrue();
    lease.close();
    assertThat(client.get(KEY, ReadLevel.LINEARIZABLE).keyValues()).isEmpty();
    assertThat(client.put(KEY, KEY, lease)).isInstanceOf(Outcome.Failed.class);
  }
}
