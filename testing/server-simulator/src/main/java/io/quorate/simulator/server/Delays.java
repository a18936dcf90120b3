package io.quorate.simulator.server;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Delays that last for a whole run: slow syncs, a slow network, slow reads of values from files,
/// and one member with an even slower link. They leave every leader in place, so each request ends
/// within a time that follows from them.
final class Delays {
  private static final int SYNC_MILLIS_MAX = 1500;
  private static final int LINK_MILLIS_MAX = 160;
  private static final int SLOW_LINK_MILLIS_MAX = 400;
  private static final int READ_MILLIS_MAX = 300;

  /// For everything else.
  private static final Duration OTHER = Duration.ofMillis(300);

  private final Duration sync;
  private final Duration link;
  private final Duration slowLink;
  private final Duration read;
  private Optional<NodeId> slow = Optional.empty();

  Delays(RandomGenerator random) {
    this.sync = upTo(SYNC_MILLIS_MAX, random);
    this.link = upTo(LINK_MILLIS_MAX, random);
    this.slowLink = upTo(SLOW_LINK_MILLIS_MAX, random);
    this.read = upTo(READ_MILLIS_MAX, random);
  }

  /// Mostly 0, so that each delay also occurs alone.
  private static Duration upTo(int millis, RandomGenerator random) {
    return Duration.ofMillis(random.nextInt(3) > 0 ? 0 : random.nextInt(millis + 1));
  }

  /// Begins when each group has a leader.
  ///
  /// @param members one of them has a slow link if the others are a majority without it
  void begin(World world, List<ReplicatedGroup> groups, List<NodeId> members) {
    List<NodeId> leaders =
        groups.stream().flatMap(group -> group.leader().stream()).map(Member::id).toList();
    slow =
        members.stream().filter(node -> members.size() > 2 && !leaders.contains(node)).findFirst();
    world.announce("delays begin: " + this);
    for (Machine from : world.machines()) {
      from.pace().slowSyncs(sync);
      from.pace().slowBackground(read);
      for (Machine to : world.machines()) {
        if (from != to) {
          boolean isSlow = isSlow(from.id()) || isSlow(to.id());
          world
              .network()
              .setExtraDelay(
                  new Link(from.id(), to.id()), (isSlow ? link.plus(slowLink) : link).toNanos());
        }
      }
    }
  }

  private boolean isSlow(NodeId node) {
    return slow.equals(Optional.of(node));
  }

  /// The longest time from the call of a server to its answer while no leader changes.
  ///
  /// - A read waits until the leader has confirmed the reads before it, and then its own. Each time
  ///   the leader may have to end a round of heartbeats before it begins another one. It never
  ///   waits for a sync.
  /// - A command also waits for the present sync and its own, on the leader and on a follower at
  ///   the same time, and for other clients' commands that read values.
  ///
  /// @param commands how many commands the request consists of; 0 for a read
  /// @param others how many other clients there are
  Duration ofRequest(NodeId server, int commands, int others) {
    Duration way = isSlow(server) ? link.plus(slowLink) : link;
    Duration confirmation = way.multipliedBy(2).plus(link.multipliedBy(4));
    return confirmation
        .plus(read.multipliedBy(others + 1L))
        .plus(sync.multipliedBy(Math.min(1, commands)))
        .multipliedBy(2L * Math.max(1, commands))
        .plus(OTHER);
  }

  @Override
  public String toString() {
    return "syncs %s, links %s, %s of %s, reads %s".formatted(sync, link, slowLink, slow, read);
  }
}
