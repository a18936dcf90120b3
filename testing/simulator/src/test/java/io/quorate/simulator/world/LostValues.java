package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.Failure;
import io.quorate.simulator.event.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A simulation in which all members of a group lose their copies of a value, while commands
/// compare it. Afterwards something happens that could bring the value back to one of them. All
/// replicas must get the same results, and must go on.
///
/// Members restart one after the other. If all restarted at once, they could repeat a command
/// without the value that they have executed with it.
public final class LostValues {
  private static final Rule SAME_RESULTS = new Rule("MembersGetTheSameResults");
  private static final Rule NO_SNAPSHOTS = new Rule("WaitingMembersGoOnByThemselves");
  private static final int EPISODES = 3;
  private static final int MISSED_PUTS = 40;
  private static final int LONG_LOG = 256 << 10;
  private static final Duration SOON = Duration.ofSeconds(60);

  /// What happens besides the loss of a value.
  public enum Trouble {
    /// Snapshots are frequent, so a member that lags needs one.
    SHORT_LOG,
    /// Another value is lost, too.
    SECOND_VALUE,
    /// A member that was removed before the loss still has the value.
    REMOVED_MEMBER,
    /// A member gives the value up, falls behind, and catches up slowly during the loss.
    LAGGING_MEMBER,
    /// Messages to one member are slow during the loss.
    SLOW_LINKS,
    /// Afterwards the disks can read the value again, and a member restarts.
    SECTOR_RETURNS,
    /// Afterwards a member is replaced.
    NEW_MEMBER,
    /// Afterwards a member restarts with a damaged snapshot.
    DAMAGED_SNAPSHOT
  }

  private static final List<Trouble> AFTERWARDS =
      List.of(Trouble.SECTOR_RETURNS, Trouble.NEW_MEMBER, Trouble.DAMAGED_SNAPSHOT);

  /// @param losses how many comparisons have found their value lost
  public record Result(Optional<Failure> failure, int losses, List<String> trace) {}

  private final LackingMembersGetNothing lacking = new LackingMembersGetNothing();
  private final World world;
  private final ReplicatedGroup group;
  private final RandomGenerator random;
  private final List<Machine> members;

  /// The machine that is no member. If it was one, it still has its state.
  private Machine outsider;

  private boolean hasOutsiderState;
  private final Map<Long, KvResult> results = new HashMap<>();
  private int written;

  private int losses;

  private LostValues(long seed, EngineName engine, boolean isLogShort) {
    Settings.Sizes tight = Settings.TIGHT.sizes();
    Settings settings =
        new Settings(
            engine,
            Settings.TIGHT.quorums(),
            Settings.TIGHT.times(),
            new Settings.Sizes(
                tight.requestsMax(),
                tight.sessionsMax(),
                tight.appendBytes(),
                tight.windowBytes(),
                tight.segmentBytes(),
                isLogShort ? tight.snapshotBytes() : LONG_LOG),
            0,
            false);
    this.world = new World(seed, 4, settings.withAgeOf(seed), false, List.of());
    Observer.OnApply sameResults = this::applied;
    this.group = world.create(settings.engine(), 3, List.of(sameResults, lacking));
    this.random = world.newRandom("lost values");
    this.members = new ArrayList<>(world.machines().subList(0, 3));
    this.outsider = world.machine(4);
  }

  /// Three losses with random troubles.
  public static Result run(long seed) {
    EngineName engine = seed % 4 == 0 ? EngineName.MULTI_PAXOS : EngineName.RAFT;
    LostValues simulation = new LostValues(seed, engine, seed % 3 == 0);
    return simulation.run(Stream.generate(simulation::drawTroubles).limit(EPISODES).toList());
  }

  /// One loss in a group of Raft, with exactly these troubles.
  public static Result run(long seed, Set<Trouble> troubles) {
    return new LostValues(seed, EngineName.RAFT, troubles.contains(Trouble.SHORT_LOG))
        .run(List.of(troubles));
  }

  private Set<Trouble> drawTroubles() {
    Set<Trouble> troubles = EnumSet.of(AFTERWARDS.get(random.nextInt(AFTERWARDS.size())));
    Stream.of(
            Trouble.SECOND_VALUE,
            Trouble.REMOVED_MEMBER,
            Trouble.LAGGING_MEMBER,
            Trouble.SLOW_LINKS)
        .filter(_ -> random.nextInt(3) == 0)
        .forEach(troubles::add);
    return troubles;
  }

  private Result run(List<Set<Trouble>> episodes) {
    Optional<Failure> failure = Optional.empty();
    try {
      world.start();
      episodes.forEach(this::loseValue);
    } catch (RuntimeException | Violation e) {
      failure = Optional.of(Failure.of(e, world.time()));
    } finally {
      world.discard();
    }
    return new Result(
        failure, losses, world.trace().events().stream().map(Object::toString).toList());
  }

  private void loseValue(Set<Trouble> troubles) {
    List<Integer> victims =
        troubles.contains(Trouble.SECOND_VALUE) ? List.of(written, written + 25) : List.of(written);
    write(random.nextInt(65, 90)); // so that they are in no cache
    if (troubles.contains(Trouble.REMOVED_MEMBER)) {
      replaceMember();
    }
    List<Runnable> sectors = new ArrayList<>();
    for (Machine member : members) {
      victims.forEach(victim -> sectors.add(member.disk().damageText(value(victim))));
    }
    boolean lags = troubles.contains(Trouble.LAGGING_MEMBER);
    if (lags) {
      fallBehindWhileLacking(victims.getFirst());
    }
    boolean isSlow = troubles.contains(Trouble.SLOW_LINKS);
    if (isSlow && !lags) { // with two slow members, each round trip may outlast an election
      delayLinks(anyMember());
    }
    boolean mayFallBehind =
        isSlow || lags || victims.size() > 1 || world.settings().sizes().snapshotBytes() < LONG_LOG;
    long executedBefore = executed();
    int loadedBefore = lacking.loaded();
    victims.forEach(victim -> compare(victim, random.nextInt(1, 4)));
    world.network().heal();
    awaitAgreement();
    // One member may still have had the value in memory.
    mayFallBehind |= executed() > executedBefore;
    NO_SNAPSHOTS.require(
        mayFallBehind || lacking.loaded() < loadedBefore + 2,
        "all members but the first have gone on with a snapshot");
    if (troubles.contains(Trouble.SECTOR_RETURNS)) {
      sectors.forEach(Runnable::run);
      restart(anyMember(), () -> {});
    }
    if (troubles.contains(Trouble.NEW_MEMBER)) {
      replaceMember();
    }
    if (troubles.contains(Trouble.DAMAGED_SNAPSHOT)) {
      restartWithDamagedSnapshot(anyMember());
    }
    victims.forEach(victim -> compare(victim, 1));
    awaitAgreement();
  }

  // ---- commands

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }

  private static String value(int number) {
    return "#%06d#%s".formatted(number, "-".repeat(150));
  }

  private void write(int count) {
    put(count);
    awaitAgreement();
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      execute(List.of(), new Command.Put(key(written), Bytes.utf8(value(written++))));
    }
  }

  private void compare(int number, int times) {
    Compare isThere =
        new Compare(
            key(number),
            Compare.Relation.EQUAL,
            new Compare.Operand.Value(Bytes.utf8(value(number))));
    Command.Put witness = new Command.Put(Bytes.utf8("seen"), key(number));
    for (int i = 0; i < times; i++) {
      KvResult result = execute(List.of(isThere), witness);
      losses += result == KvError.VALUE_LOST ? 1 : 0;
    }
  }

  /// Repeats a txn at any member until one answers.
  private KvResult execute(List<Compare> compares, Command.Put put) {
    Duration deadline = world.time().plus(SOON);
    while (world.time().compareTo(deadline) < 0) {
      Optional<KvReplica> replica = group.member(anyMember()).replica();
      if (replica.isPresent()) {
        var outcome =
            replica.get().group().submit(new Command.Txn(compares, List.of(put), List.of()));
        world.await("AllRequestsEnd", SOON, outcome::isDone);
        if (outcome.join() instanceof Outcome.Done<KvResult>(var result, _)) {
          return result;
        }
      }
      world.advance(Duration.ofMillis(200));
    }
    throw new Rule("AllNodesServe").broken("no member executes " + put);
  }

  /// A removed member may get some more entries, and its state does not matter.
  private void applied(Member member, long index, Bytes command, KvResult result) {
    if (members.contains(member.machine())) {
      KvResult first = results.computeIfAbsent(index, _ -> result);
      SAME_RESULTS.require(
          first.equals(result), "node %s gets %s at %d, not %s", member.id(), result, index, first);
    }
  }

  /// How many commands have not needed a lost value.
  private long executed() {
    return results.values().stream().filter(result -> result != KvError.VALUE_LOST).count();
  }

  private void awaitAgreement() {
    world.await(
        "ReplicasCatchUp",
        SOON,
        () -> {
          Optional<Long> end = group.leader().flatMap(Member::status).map(it -> it.lastIndex());
          return end.isPresent() && members.stream().allMatch(it -> appliedIndex(it).equals(end));
        });
  }

  private Optional<Long> appliedIndex(Machine machine) {
    return group.member(machine).hosted().map(replica -> replica.status().appliedIndex());
  }

  // ---- faults

  private Machine anyMember() {
    return members.get(random.nextInt(members.size()));
  }

  private void restart(Machine machine, Runnable meanwhile) {
    machine.losePower();
    meanwhile.run();
    machine.start();
    awaitAgreement();
  }

  /// Sometimes the machine reaches only a removed member at first. Otherwise it would rarely get
  /// that member's snapshot, which is taken on request.
  private void restartWithDamagedSnapshot(Machine damaged) {
    if (hasOutsiderState && random.nextBoolean()) {
      for (Machine other : members) {
        if (other != damaged) {
          Link link = new Link(damaged.id(), other.id());
          world.network().cut(link);
          world.after(Duration.ofSeconds(2).toNanos(), () -> world.network().restore(link));
        }
      }
    }
    restart(damaged, () -> damaged.disk().damageSnapshots(group));
  }

  /// A member is cut off when it says that it lacks the value, so the others keep asking. It misses
  /// entries, and then receives the first blocks of a snapshot over slow links if it needs one.
  private void fallBehindWhileLacking(int victim) {
    Machine lagging = anyMember();
    Member member = group.member(lagging);
    members.remove(lagging);
    List<Link> cut = new ArrayList<>();
    lacking.onNextLack(
        member,
        () -> {
          members.forEach(other -> cut.add(new Link(lagging.id(), other.id())));
          members.forEach(other -> cut.add(new Link(other.id(), lagging.id())));
          cut.forEach(world.network()::cut);
        });
    members.forEach(other -> read(other, victim));
    advanceUntil(() -> !cut.isEmpty(), Duration.ofSeconds(15));
    lacking.cancel(member);
    put(MISSED_PUTS);
    members.add(lagging);
    delayLinks(lagging);
    cut.forEach(world.network()::restore);
    advanceUntil(() -> lacking.isReceiving(member), Duration.ofSeconds(3));
  }

  /// Lets a member find the damage without a command that waits for the value.
  private void read(Machine machine, int number) {
    KvReplica replica = group.member(machine).replica().orElseThrow();
    replica
        .group()
        .query(
            Consistency.SERIALIZABLE,
            store -> store.range(new KvOperation.Range(key(number))),
            outcome -> {
              if (outcome instanceof Outcome.Done(KvResponse.Range response, _)) {
                replica.process().readInBackground(response::inMemory, _ -> {});
              }
            });
  }

  private void advanceUntil(BooleanSupplier condition, Duration atMost) {
    Duration deadline = world.time().plus(atMost);
    while (!condition.getAsBoolean() && world.time().compareTo(deadline) < 0) {
      world.advance(Duration.ofMillis(10));
    }
  }

  /// Everything to one member is slow, or is lost for a while.
  private void delayLinks(Machine slow) {
    for (Machine other : members) {
      if (other != slow) {
        Link link = new Link(other.id(), slow.id());
        world.network().setExtraDelay(link, random.nextLong(400_000_000));
      }
    }
  }

  /// The outsider takes the place of a member. That is down meanwhile, so it does not learn of it.
  private void replaceMember() {
    if (hasOutsiderState) {
      return; // a removed member never returns
    }
    Machine leaving = anyMember();
    members.add(outsider);
    changeMembers();
    leaving.kill();
    members.remove(leaving);
    changeMembers();
    leaving.start();
    outsider = leaving;
    hasOutsiderState = true;
  }

  private void changeMembers() {
    List<NodeId> ids = members.stream().map(Machine::id).toList();
    Configuration target = Configuration.of(ids);
    world.await(
        "HealthyNodesAreMembers",
        SOON,
        () -> {
          boolean isDone =
              group.hasAppliedMembers()
                  && group
                      .leader()
                      .flatMap(Member::status)
                      .orElseThrow()
                      .configuration()
                      .equals(target);
          if (!isDone) {
            group.changeMembers(target);
          }
          return isDone;
        });
    awaitAgreement();
  }
}
