package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.event.Link;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// Node 4 becomes a voter while it is down, and then fetches its first snapshot. While it stores a
/// block, it hears nothing and its election timer expires. So it installs the snapshot without a
/// leader, and only then learns that it is a member.
///
/// The leader becomes quiescent without the node, and no request follows. It keeps hearing the
/// node, because a silent node would wake it by its return.
public final class LateSnapshot implements Observer.OnSend, Observer.OnReceive {
  private static final String RULE = "NewMembersCatchUp";
  private static final NodeId LATE = new NodeId(4);
  private static final Duration SOON = Duration.ofSeconds(20);

  private final World world;
  private final ReplicatedGroup group;
  private final Member member;
  private final RandomGenerator random;
  private final long timeoutNanos;
  private boolean isCutOff;

  private LateSnapshot(World world, EngineName engine) {
    this.world = world;
    this.group = world.create(engine, 3, List.of(this));
    this.member = group.member(world.machine(4));
    this.random = world.newRandom("late snapshot");
    this.timeoutNanos = world.settings().electionTimeout().toNanos();
  }

  /// @throws Violation if the node does not catch up
  public static void run(long seed, EngineName engine) {
    Settings settings =
        Settings.TIGHT
            .withEngine(engine)
            .withAgeOf(seed)
            .withQuiescence()
            .withUpgrade(Settings.Upgrade.AT_START);
    World world = new World(seed, 4, settings, false, List.of());
    try {
      world.start();
      LateSnapshot story = new LateSnapshot(world, engine);
      story.addWhileDown();
      story.catchUp();
    } finally {
      world.discard();
    }
  }

  private void addWhileDown() {
    member.machine().kill();
    world.await("a leader is elected", SOON, group::hasAppliedMembers);
    Configuration all = world.allNodes();
    world.await(
        "the node is a voter",
        SOON,
        () -> {
          group.changeMembers(all);
          return group.hasAppliedMembers()
              && leader().status().orElseThrow().configuration().equals(all);
        });
    long added = leader().status().orElseThrow().lastIndex();
    for (int i = 0; leader().status().orElseThrow().baseIndex() <= added; i++) {
      put("key" + i);
    }
    put("after the snapshot");
  }

  private void catchUp() {
    member.machine().start();
    world.await(
        "the snapshot is installed",
        SOON,
        () -> member.status().filter(status -> status.baseIndex() > 0).isPresent());
    world.advance(Duration.ofNanos(random.nextLong(timeoutNanos, 3 * timeoutNanos)));
    setCutOff(false);
    world.await(RULE, SOON, group::isConverged, () -> "the node has stayed at " + member.status());
  }

  @Override
  public void onReceive(Member receiver, NodeId from, PeerMessage message) {
    boolean isEmpty = member.status().filter(status -> status.baseIndex() == 0).isPresent();
    if (receiver == member && isEmpty && message instanceof PeerMessage.SnapshotBlock) {
      setCutOff(true);
      member.machine().pace().stallBackground(2 * timeoutNanos);
    }
  }

  @Override
  public void onSend(Member sender, NodeId to, PeerMessage message) {
    if (sender == member && message instanceof PeerMessage.SnapshotRequest) {
      setCutOff(false);
    }
  }

  private void setCutOff(boolean wanted) {
    if (isCutOff != wanted) {
      isCutOff = wanted;
      group.founders().voters().stream()
          .map(peer -> new Link(peer, LATE))
          .forEach(wanted ? world.network()::cut : world.network()::restore);
    }
  }

  private void put(String key) {
    Command.Put put = new Command.Put(Bytes.utf8(key), Bytes.utf8("v".repeat(200)));
    var outcome = leader().replica().orElseThrow().group().submit(put);
    world.await("the put is done", SOON, outcome::isDone);
  }

  private Member leader() {
    world.await("a leader is elected", SOON, () -> group.leader().isPresent());
    return group.leader().orElseThrow();
  }
}
