package io.quorate.simulator.server.lease;

import io.quorate.protocol.EngineName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/// Clients with leases in a [LeaseGroup], while leaders and members change, pause, are cut off and
/// restarted, and messages get lost. Each world has its own frequency of each event, since too many
/// faults of one kind prevent what others reveal.
public final class RandomLeases {
  private static final int MEMBERS = 5;
  private static final int STEPS = 300;
  private static final int ISOLATION_MILLIS_MAX = 3000;

  /// Clients renew so many of the newest leases.
  private static final int RENEWED_LEASES = 8;

  /// The longest time to live, the longest pause, and some time to elect a leader.
  private static final Duration END = Duration.ofSeconds(20);

  private final SplittableRandom random;
  private final LeaseGroup group;
  private final List<Runnable> events = new ArrayList<>();
  private final int stepMillis;
  private long leases;

  RandomLeases(long seed, EngineName engine) {
    random = new SplittableRandom(seed);
    group = new LeaseGroup(seed, MEMBERS, engine);
    group.loseMessages(random.nextInt(3) * 0.05);
    group.lateCommands = random.nextInt(3) * 0.1;
    if (random.nextBoolean()) {
      group.onLateExpiry = lease -> renewAtAnotherLeader(member(), lease);
    }
    stepMillis = 50 << random.nextInt(4);
    add(4, () -> group.grant(member(), ++leases, 2 + random.nextInt(4)));
    add(8, () -> group.renew(member(), Math.max(1, leases - random.nextInt(RENEWED_LEASES))));
    add(random.nextInt(4), () -> group.transfer(member()));
    addFault(2, () -> group.pause(member(), Duration.ofMillis(random.nextInt(5000))));
    addFault(2, () -> group.cutOff(member(), random.nextInt(3) == 0));
    addFault(3, () -> group.cut(member(), member(), random.nextBoolean()));
    addFault(1, () -> group.restart(member()));
    add(random.nextInt(6), this::changeMembers);
    addFault(1, this::renewAtIsolatedLeader);
  }

  /// Returns the rule that the simulation of a seed breaks; empty if there is none.
  public static String brokenRule(long seed, EngineName engine) {
    return new RandomLeases(seed, engine).run().rules.brokenRule();
  }

  private void add(int frequency, Runnable event) {
    for (int i = 0; i < frequency; i++) {
      events.add(event);
    }
  }

  /// Half of the worlds do without each fault. Otherwise many would hardly ever have a leader.
  private void addFault(int frequencyMax, Runnable fault) {
    add(random.nextBoolean() ? 0 : 1 + random.nextInt(frequencyMax), fault);
  }

  private int member() {
    return random.nextInt(MEMBERS);
  }

  /// Runs until all faults are over and all leases should have ended.
  LeaseGroup run() {
    for (int step = 0; step < STEPS; step++) {
      group.run(Duration.ofMillis(random.nextInt(stepMillis)));
      events.get(random.nextInt(events.size())).run();
    }
    sometimesWithOldLease(this::renewAtIsolatedLeader);
    sometimesWithOldLease(this::delayExpiry);
    sometimesWithOldLease(() -> renewWithoutFollower(group::transfer));
    sometimesWithOldLease(
        () -> renewWithoutFollower(last -> group.change(List.of(last), List.of())));
    sometimesWithOldLease(this::shrinkToLeader);
    group.heal();
    group.run(END);
    group.requireRenewal(++leases);
    group.world.discard();
    return group;
  }

  /// Random events rarely form these sequences, and later renewals hide their effects. So each
  /// begins in a healthy group whose newest lease has a second left, and no request follows it.
  private void sometimesWithOldLease(Runnable sequence) {
    if (random.nextInt(3) == 0) {
      group.heal();
      group.run(Duration.ofSeconds(1));
      group.change(List.of(0, 1, 2), List.of(3, 4));
      group.run(Duration.ofSeconds(1));
      group.grant(group.leader().orElse(0), ++leases, 4);
      group.run(Duration.ofSeconds(3));
      sequence.run();
      group.run(Duration.ofSeconds(3));
    }
  }

  /// One of the first three members that does not lead.
  private int follower() {
    return (group.leader().orElse(0) + random.nextInt(1, 3)) % 3;
  }

  /// A follower misses a renewal, and then becomes the leader.
  private void renewWithoutFollower(IntConsumer promote) {
    int follower = follower();
    group.losesNotices = member -> member == follower;
    group.leader().ifPresent(leader -> group.renew(leader, leases));
    group.run(Duration.ofMillis(150));
    promote.accept(follower);
    group.run(Duration.ofMillis(random.nextInt(1000)));
    group.heal();
  }

  private void delayExpiry() {
    group.lateCommands = 1;
    group.onLateExpiry =
        lease -> {
          group.lateCommands = 0;
          renewAtAnotherLeader(follower(), lease);
        };
  }

  /// The command that ends the lease reaches the log after the next leader has renewed the lease.
  private void renewAtAnotherLeader(int next, long lease) {
    group.transfer(next);
    group.renew(member(), lease);
  }

  /// The leader does not know yet that it is cut off, and the next one cannot learn from it what it
  /// has confirmed.
  private void renewAtIsolatedLeader() {
    group
        .leader()
        .ifPresent(leader -> {
          group.cutOff(leader, true);
          for (long lease = leases; lease > leases - RENEWED_LEASES; lease--) {
            group.renew(leader, lease);
          }
          group.run(Duration.ofMillis(random.nextInt(ISOLATION_MILLIS_MAX)));
          group.cutOff(leader, false);
        });
  }

  /// All other members are removed while a round of renewals waits for them.
  private void shrinkToLeader() {
    group.losesNotices = _ -> true;
    group.run(Duration.ofMillis(random.nextInt(1000)));
    group.leader().ifPresent(leader -> group.change(List.of(leader), List.of()));
    group.run(Duration.ofMillis(random.nextInt(1000)));
  }

  private void changeMembers() {
    List<Integer> voters = new ArrayList<>();
    List<Integer> learners = new ArrayList<>();
    for (int member = 0; member < MEMBERS; member++) {
      switch (random.nextInt(4)) {
        case 0 -> {}
        case 1 -> learners.add(member);
        default -> voters.add(member);
      }
    }
    if (!voters.isEmpty()) {
      group.change(voters, learners);
    }
  }
}
