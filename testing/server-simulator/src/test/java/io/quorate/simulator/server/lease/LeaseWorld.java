package io.quorate.simulator.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.server.lease.LeaseKeeper;
import io.quorate.server.lease.LeaseReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/// A group whose members keep leases, on a simulated network. The world knows until when each
/// client may rely on its lease, and when the lease has really ended.
final class LeaseWorld {
  private static final long MILLI = 1_000_000;
  private static final int FOUNDERS = 3;
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(5);

  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULT.withTimeouts(Duration.ofMillis(500), Duration.ofMillis(150));

  private record Happening(long at, long order, Runnable action) {}

  /// What has happened, to explain a failure.
  final List<String> story = new ArrayList<>();

  private final EngineName engine;
  private final SplittableRandom random;
  private final PriorityQueue<Happening> agenda =
      new PriorityQueue<>(
          Comparator.comparingLong(Happening::at).thenComparingLong(Happening::order));
  private long now = 3_600_000 * MILLI;
  private long order;
  private long requests;
  final List<Member> members = new ArrayList<>();

  /// The shares of messages that get lost, and of commands that are proposed seconds late.
  double loss;

  double delay;

  /// The length of the longest notice.
  int longest;

  /// How many renewals nobody has answered in time.
  int givenUp;

  /// How many renewals were confirmed.
  int renewals;

  /// Gets the id of a lease whose expiry is proposed seconds late.
  LongConsumer onLateExpiry = _ -> {};

  /// Whether messages about leases are lost, while those of the log arrive.
  boolean losesNotices;

  /// The committed commands by their index.
  private final Map<Long, Bytes> log = new HashMap<>();

  /// A replica that is always up to date.
  private final KvStore current = new KvStore();

  private long committed;

  /// The ids of the leases that live, by their numbers.
  private final Map<Long, Long> living = new HashMap<>();

  /// Whether a client was told that a lease has ended although it lived, or the reverse.
  private boolean isAnyDenied;

  private boolean isAnyRevived;

  /// Whether a renewal got no response although all faults had ended.
  private boolean isStuck;

  /// Until when clients may rely on a lease, and when it has ended, by its id.
  final Map<Long, Long> promised = new HashMap<>();

  final Map<Long, Long> ended = new HashMap<>();

  LeaseWorld(long seed) {
    this(seed, FOUNDERS, EngineName.RAFT);
  }

  /// @param count the members; the first three are voters
  LeaseWorld(long seed, int count, EngineName engine) {
    this.engine = engine;
    random = new SplittableRandom(seed);
    for (int i = 0; i < count; i++) {
      members.add(new Member(i));
    }
    members.forEach(Member::restart);
    members.forEach(this::tick);
    lead(0);
  }

  static NodeId id(int member) {
    return new NodeId(member + 1L);
  }

  final class Member implements LeaseReplica {
    final int index;
    private final MemoryDisk disk;
    private Engine replica;
    private KvStore store = new KvStore();
    private long applied;
    private LeaseKeeper keeper;
    private long pausedUntil;

    /// The number of restarts. What was begun before one does not go on after it.
    private int life;

    /// The last write that the engine does not know to be durable.
    private long written;

    /// The end of each running timer.
    private final Map<Timer, Long> timers = new EnumMap<>(Timer.class);

    /// The members that it cannot reach.
    private final Set<Member> lost = new HashSet<>();

    private final Map<RequestId, Consumer<Optional<KvResult>>> pending = new HashMap<>();

    Member(int index) {
      this.index = index;
      Configuration founders =
          Configuration.of(LongStream.rangeClosed(1, FOUNDERS).mapToObj(NodeId::new).toList());
      this.disk = MemoryDisk.empty(engine, index < FOUNDERS ? founders : Configuration.UNKNOWN);
      this.replica = disk.start(id(index), OPTIONS);
      this.keeper = newKeeper();
    }

    /// The clock of each process begins with it.
    private LeaseKeeper newKeeper() {
      long begun = now;
      return new LeaseKeeper(this, () -> now - begun, random.nextLong());
    }

    void restart() {
      note("%d restarts", index);
      life++;
      timers.clear();
      pending.clear();
      replica = disk.start(id(index), OPTIONS);
      restore(disk.newest().index());
      keeper = newKeeper();
      step();
    }

    private void restore(long index) {
      store = new KvStore();
      LongStream.rangeClosed(1, index)
          .mapToObj(log::get)
          .filter(command -> command != null)
          .forEach(store::apply);
      applied = index;
    }

    boolean isPaused() {
      return now < pausedUntil;
    }

    // ---- the engine

    private void step(Input... inputs) {
      carryOut(replica.step(now, List.of(inputs)));
      while (written > 0) {
        Input completion = new Input.Persisted(written);
        written = 0;
        carryOut(replica.step(now, List.of(completion)));
      }
    }

    private void carryOut(List<Effect> effects) {
      for (Effect effect : effects) {
        switch (effect) {
          case Effect.Send(var to, var message) ->
              send(to, other -> other.step(new Input.Deliver(id(index), message)));
          case Effect.Persist(var write, var number, var then) -> {
            disk.write(write);
            carryOut(then);
            written = number;
          }
          case Effect.Emit(Event.Committed(var first, var contents)) -> {
            for (int i = 0; i < contents.size(); i++) {
              apply(first + i, contents.get(i));
            }
          }
          case Effect.Emit(Event.SnapshotNeeded(var source, var atLeast)) ->
              fetch(members.get((int) source.value() - 1), atLeast);
          case Effect.Emit(Event.SnapshotInstalled(var head)) -> {
            note("%d installs a snapshot at %d", index, head.index());
            restore(head.index());
          }
          case Effect.Emit _ -> {}
          case Effect.Arm(var timer, var atLeast, var atMost) -> {
            long end = now + random.nextLong(atLeast.toNanos(), atMost.toNanos() + 1);
            timers.put(timer, end);
            later(
                (end - now) / MILLI,
                () -> {
                  if (timers.remove(timer, end)) {
                    step(new Input.Expired(timer));
                  }
                });
          }
          case Effect.Disarm(var timer) -> timers.remove(timer);
        }
      }
    }

    private void apply(long at, Content content) {
      applied = at;
      if (content instanceof Content.Command(var request, var payload)) {
        commit(at, payload);
        KvResult result = store.apply(payload);
        Optional.ofNullable(pending.remove(request))
            .ifPresent(then -> then.accept(Optional.of(result)));
      }
    }

    private void takeSnapshot() {
      replica
          .snapshotHead(applied)
          .ifPresent(head -> {
            disk.snapshot(head);
            step(new Input.Snapshotted(applied, 0, 0));
          });
    }

    private void fetch(Member source, long atLeast) {
      SnapshotHead head = source.disk.newest();
      Engine.Epoch epoch = source.replica.epoch();
      if (head.index() >= atLeast && !lost.contains(source)) {
        later(
            20,
            () -> {
              disk.snapshot(head);
              step(new Input.SnapshotReceived(head, Optional.of(epoch)));
            });
      }
    }

    /// Does something later, not before the end of a pause, and not after a restart.
    private void later(long millis, Runnable action) {
      int begun = life;
      on(
          this,
          millis,
          () -> {
            if (begun == life) {
              action.run();
            }
          });
    }

    private void send(NodeId to, Consumer<Member> delivery) {
      Member target = members.get((int) to.value() - 1);
      if (!lost.contains(target) && random.nextDouble() >= loss) {
        on(target, 1 + random.nextInt(30), () -> delivery.accept(target));
      }
    }

    // ---- LeaseReplica

    @Override
    public Engine.Status status() {
      return replica.status();
    }

    @Override
    public KvStore store() {
      return store;
    }

    @Override
    public long appliedIndex() {
      return applied;
    }

    @Override
    public boolean endsSessionsInParts() {
      return true;
    }

    @Override
    public void tell(Bytes notice) {
      status().configuration().members().stream()
          .filter(other -> !other.equals(id(index)))
          .forEach(other -> tell(other, notice));
    }

    @Override
    public void tell(NodeId member, Bytes notice) {
      assertThat(LeaseKeeper.isForLeases(notice)).isTrue();
      longest = Math.max(longest, notice.length());
      if (!losesNotices) {
        send(member, target -> target.keeper.receive(id(index), notice));
      }
    }

    /// A member that does not lead forwards the command.
    @Override
    public void submit(Command command, Consumer<Optional<KvResult>> then) {
      RequestId request = new RequestId(index, ++requests);
      pending.put(request, then);
      Input proposal =
          new Input.Propose(List.of(new Content.Command(request, KvCodec.encode(command))));
      boolean isDelayed = random.nextDouble() < delay;
      later(random.nextInt(isDelayed ? 3000 : 5), () -> propose(proposal));
      if (isDelayed && command instanceof Command.ExpireLease(_, var number)) {
        Optional.ofNullable(living.get(number))
            .ifPresent(lease -> later(0, () -> onLateExpiry.accept(lease)));
      }
      later(
          2000,
          () ->
              Optional.ofNullable(pending.remove(request))
                  .ifPresent(waiting -> waiting.accept(Optional.empty())));
    }

    private void propose(Input proposal) {
      if (status().leads()) {
        step(proposal);
      } else {
        status().leader().ifPresent(leader -> send(leader, other -> other.step(proposal)));
      }
    }
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void note(String what, Object... values) {
    story.add("%.3f s: ".formatted(now / 1e9) + what.formatted(values));
  }

  /// Called when the first member applies a command.
  private void commit(long index, Bytes command) {
    if (index <= committed) {
      return;
    }
    committed = index;
    log.put(index, command);
    note("%s", KvCodec.decode(command));
    current.apply(command);
    switch (KvCodec.decode(command)) {
      case Command.GrantLease(var id, _) ->
          living.put(current.lease(id).orElseThrow().number(), id);
      case Command.ExpireLease(_, var number) when current.hasEnded(number) ->
          Optional.ofNullable(living.remove(number)).ifPresent(id -> ended.put(id, now));
      default -> {}
    }
  }

  // ---- time

  /// Runs an action on a member, not before the end of its pause.
  private void on(Member member, long millis, Runnable action) {
    agenda.add(
        new Happening(
            now + millis * MILLI,
            order++,
            () -> {
              if (member.isPaused()) {
                on(member, (member.pausedUntil - now) / MILLI + 1, action);
              } else {
                action.run();
              }
            }));
  }

  void run(Duration duration) {
    long end = now + duration.toNanos();
    while (!agenda.isEmpty() && agenda.peek().at <= end) {
      Happening next = agenda.remove();
      now = next.at;
      next.action.run();
    }
    now = end;
  }

  private void tick(Member member) {
    on(
        member,
        90 + random.nextInt(20),
        () -> {
          member.keeper.tick();
          if (random.nextInt(100) == 0) {
            member.takeSnapshot();
          }
          tick(member);
        });
  }

  // ---- changes and faults

  /// The leader of the highest term.
  Optional<Member> leader() {
    return members.stream()
        .filter(member -> member.status().leads())
        .max(Comparator.comparingLong(member -> member.status().epoch()));
  }

  /// Asks the leader to let another member lead.
  void transfer(int member) {
    note("%d shall lead", member);
    leader()
        .filter(leader -> !leader.isPaused())
        .ifPresent(leader -> leader.step(new Input.TransferLeadership(++requests, id(member))));
  }

  /// Lets a member lead. All members must be connected.
  void lead(int member) {
    while (leader().filter(leader -> leader.index == member).isEmpty()) {
      transfer(member);
      run(Duration.ofMillis(200));
    }
  }

  /// Asks the leader to change the members.
  void change(Collection<Integer> voters, Collection<Integer> learners) {
    note("voters %s, learners %s", voters, learners);
    Configuration target =
        Configuration.of(voters.stream().map(LeaseWorld::id).toList())
            .withLearners(learners.stream().map(LeaseWorld::id).toList());
    leader()
        .filter(leader -> !leader.isPaused())
        .ifPresent(leader ->
            leader.step(
                new Input.ChangeMembers(
                    new RequestId(0, ++requests), target, leader.status().commitIndex(), false)));
  }

  void pause(int member, Duration duration) {
    note("%d pauses for %s", member, duration);
    members.get(member).pausedUntil = now + duration.toNanos();
  }

  void cutOff(int member, boolean isCutOff) {
    members.stream()
        .filter(other -> other.index != member)
        .forEach(other -> cut(member, other.index, isCutOff));
  }

  void cut(int one, int other, boolean isCut) {
    note("no connection between %d and %d: %s", one, other, isCut);
    Member first = members.get(one);
    Member second = members.get(other);
    if (isCut) {
      first.lost.add(second);
      second.lost.add(first);
    } else {
      first.lost.remove(second);
      second.lost.remove(first);
    }
  }

  /// Ends all faults except pauses.
  void heal() {
    note("all faults end");
    loss = 0;
    delay = 0;
    losesNotices = false;
    members.forEach(member -> member.lost.clear());
  }

  // ---- clients

  /// Grants a lease.
  void grant(int member, long id, long ttl) {
    long sent = now;
    members
        .get(member)
        .submit(
            new Command.GrantLease(id, ttl),
            result -> {
              if (result.orElse(null) instanceof KvResponse) {
                promise(id, sent, ttl);
              }
            });
  }

  private void promise(long lease, long sent, long ttl) {
    promised.merge(lease, sent + ttl * 1000 * MILLI, Math::max);
  }

  /// Renews a lease through any member.
  void renew(int member, long id) {
    long sent = now;
    Member asked = members.get(member);
    if (asked.isPaused() || !promised.containsKey(id)) {
      return;
    }
    asked.keeper.ask(
        List.of(id),
        true,
        RENEWAL_TIMEOUT.toNanos(),
        answer ->
            answer.ifPresentOrElse(
                leases -> {
                  note("%d, asked at %.3f s, answers %s", member, sent / 1e9, leases);
                  long ttl = leases.getFirst().ttl();
                  if (ttl > 0) {
                    renewals++;
                    promise(id, sent, ttl);
                    isAnyRevived |= ended.getOrDefault(id, now) < sent;
                  } else {
                    isAnyDenied |= !ended.containsKey(id);
                  }
                },
                () -> givenUp++));
  }

  /// Grants a lease, requires that the leader responds to its renewal, and lets it expire. To be
  /// called well after all faults have ended.
  void requireRenewal(long id) {
    isStuck = true;
    leader().ifPresent(leader -> grant(leader.index, id, 2));
    run(Duration.ofSeconds(1));
    leader()
        .ifPresent(leader ->
            leader.keeper.ask(
                List.of(id),
                true,
                RENEWAL_TIMEOUT.toNanos(),
                answer -> isStuck = answer.isEmpty()));
    run(RENEWAL_TIMEOUT);
  }

  /// How much longer than promised a lease has lived; nothing if no client relies on it.
  Duration late(long lease) {
    long end = ended.getOrDefault(lease, now);
    return Duration.ofNanos(end - promised.getOrDefault(lease, end));
  }

  /// The rule that was broken; empty if there is none. To be called when all leases should have
  /// ended.
  String brokenRule() {
    if (isAnyRevived) {
      return "EndedLeasesStayEnded";
    }
    if (isAnyDenied || promised.keySet().stream().anyMatch(lease -> late(lease).isNegative())) {
      return "LeasesNeverEndEarly";
    }
    if (isStuck) {
      return "RenewalsAreAnswered";
    }
    return living.isEmpty() ? "" : "LeasesEnd";
  }

  @Override
  public String toString() {
    return String.join("\n", story);
  }
}
