package io.quorate.simulator.fault;

import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Pace;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// A gray failure: all nodes keep running and answering, but a disk, a link or a clock does not
/// work. Some kinds burden all nodes alike, and must not be taken for such a failure.
///
/// @param peer the other end of a link
/// @param amount milliseconds of a delay or of a clock's offset, the percentage of lost frames, or
///   the puts in each burst of a flood
public record GrayFault(Kind kind, int node, int peer, int amount) implements Fault {
  /// How much longer than `amount` a slow command may take. No two machines are equally fast.
  private static final int SPREAD_MILLIS_MAX = 800;

  /// What a fault affects.
  public enum Scope {
    DISK,
    LINK,
    CLOCK,
    ALL_NODES
  }

  /// The kinds, with the ranges of their amounts.
  public enum Kind {
    SLOW_READS(Scope.DISK, 500, 3000),
    HUNG_READS(Scope.DISK, 0, 0),
    /// Later reads work.
    ONE_HUNG_READ(Scope.DISK, 0, 0),
    /// The syncs of the log and of all other files are slow.
    SLOW_DISK(Scope.DISK, 500, 3000),
    HUNG_DISK(Scope.DISK, 0, 0),
    CUT_LINK(Scope.LINK, 0, 0),
    ONE_WAY_LINK(Scope.LINK, 0, 0),
    LOSSY_LINK(Scope.LINK, 5, 50),
    WRONG_CLOCK(Scope.CLOCK, 60_000, 86_400_000),
    ALL_DISKS_SLOW(Scope.ALL_NODES, 500, 1500),
    /// The next command that each node executes in the background computes for long.
    SLOW_COMMAND(Scope.ALL_NODES, 6000, 10_000),
    /// Only the workload `gray` has the clients for it.
    FLOOD(Scope.ALL_NODES, 300, 600);

    private final Scope scope;
    private final int amountMin;
    private final int amountMax;

    Kind(Scope scope, int amountMin, int amountMax) {
      this.scope = scope;
      this.amountMin = amountMin;
      this.amountMax = amountMax;
    }

    public Scope scope() {
      return scope;
    }

    int drawAmount(RandomGenerator random) {
      int amount = random.nextInt(amountMin, amountMax + 1);
      return scope == Scope.CLOCK && random.nextBoolean() ? -amount : amount;
    }
  }

  public GrayFault {
    if (node < 1 || peer < 1 || node == peer) {
      throw new IllegalArgumentException(
          "a gray fault needs two different nodes, not %d and %d".formatted(node, peer));
    }
  }

  @Override
  public void begin(World world) {
    Pace pace = world.machine(node).pace();
    Duration time = Duration.ofMillis(amount);
    switch (kind) {
      case SLOW_READS -> pace.reads().slowBy(time);
      case HUNG_READS -> pace.reads().hang(Long.MAX_VALUE);
      case ONE_HUNG_READ -> pace.reads().hang(1);
      case SLOW_DISK -> pace.syncs().slowBy(time);
      case HUNG_DISK -> pace.syncs().hang(Long.MAX_VALUE);
      case CUT_LINK, ONE_WAY_LINK -> links(world).forEach(world.network()::cut);
      case LOSSY_LINK ->
          links(world).forEach(link -> world.network().setLoss(link, amount / 100.0));
      case WRONG_CLOCK -> pace.shiftWallClock(time.toNanos());
      case ALL_DISKS_SLOW -> world.machines().forEach(each -> each.pace().syncs().slowBy(time));
      case SLOW_COMMAND -> slowNextCommands(world, time);
      case FLOOD -> {}
    }
  }

  @Override
  public void end(World world) {
    Pace pace = world.machine(node).pace();
    switch (kind) {
      case SLOW_READS, HUNG_READS, ONE_HUNG_READ -> pace.reads().end();
      case SLOW_DISK, HUNG_DISK -> pace.syncs().end();
      case CUT_LINK, ONE_WAY_LINK -> links(world).forEach(world.network()::restore);
      case LOSSY_LINK -> links(world).forEach(link -> world.network().setLoss(link, 0));
      case WRONG_CLOCK -> pace.shiftWallClock(-amount * 1_000_000L);
      case ALL_DISKS_SLOW -> world.machines().forEach(each -> each.pace().syncs().end());
      case SLOW_COMMAND ->
          world.machines().forEach(each -> each.pace().slowNextCommand(Duration.ZERO));
      case FLOOD -> {}
    }
  }

  private static void slowNextCommands(World world, Duration time) {
    RandomGenerator random = world.newRandom("slow commands");
    for (Machine machine : world.machines()) {
      machine.pace().slowNextCommand(time.plusMillis(random.nextInt(SPREAD_MILLIS_MAX)));
    }
  }

  private List<Link> links(World world) {
    Link link = Links.link(node, peer, world);
    return kind == Kind.ONE_WAY_LINK ? List.of(link) : List.of(link, link.reverse());
  }

  /// The nodes that do not count as healthy.
  public List<Integer> victims() {
    return switch (kind.scope) {
      case DISK, CLOCK -> List.of(node);
      case LINK -> List.of(node, peer);
      case ALL_NODES -> List.of();
    };
  }

  @Override
  public int highestNode() {
    return Math.max(node, peer);
  }
}
