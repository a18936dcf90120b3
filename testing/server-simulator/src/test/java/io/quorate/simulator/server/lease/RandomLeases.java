package io.quorate.simulator.server.lease;

import io.quorate.protocol.EngineName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Clients with leases in a [LeaseWorld], while leaders and members change, pause, are cut off and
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
  private final LeaseWorld world;
  private final List<Runnable> events = new ArrayList<>();
  private final int stepMillis;
  private long leases;

  RandomLeases(long seed, EngineName engine) {
    random = new SplittableRandom(seed);
    world = new LeaseWorld(seed, MEMBERS, engine);
    world.loss = random.nextInt(3) * 0.05;
    world.delay = random.nextInt(3) * 0.1;
    if (random.nextBoolean()) {
      world.onLateExpiry = this::renewAtAnotherLeader;
    }
    stepMillis = 50 << random.nextInt(4);
    add(4, () -> world.grant(member(), ++leases, 2 + random.nextInt(4)));
    add(8, () -> world.renew(member(), Math.max(1, leases - random.nextInt(RENEWED_LEASES))));
    add(random.nextInt(4), () -> world.transfer(member()));
    addFault(2, () -> world.pause(member(), Duration.ofMillis(random.nextInt(5000))));
    addFault(2, () -> world.cutOff(member(), random.nextInt(3) == 0));
    addFault(3, () -> world.cut(member(), member(), random.nextBoolean()));
    addFault(1, () -> world.members.get(member()).restart());
    add(random.nextInt(6), this::changeMembers);
    addFault(1, this::renewAtIsolatedLeader);
  }

  /// Returns the rule that the simulation of a seed breaks; empty if there is none.
  public static String brokenRule(long seed, EngineName engine) {
    return new RandomLeases(seed, engine).run().brokenRule();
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
  LeaseWorld run() {
    for (int step = 0; step < STEPS; step++) {
      world.run(Duration.ofMillis(random.nextInt(stepMillis)));
      events.get(random.nextInt(events.size())).run();
    }
    if (random.nextInt(4) == 0) {
      shrinkToLeader();
    }
    world.heal();
    world.run(END);
    world.requireRenewal(++leases);
    return world;
  }

  /// The command that ends the lease reaches the log after the next leader has renewed the lease.
  private void renewAtAnotherLeader(long lease) {
    world.transfer(member());
    world.renew(member(), lease);
  }

  /// The leader does not know yet that it is cut off, and the next one cannot learn from it what it
  /// has confirmed.
  private void renewAtIsolatedLeader() {
    world
        .leader()
        .ifPresent(leader -> {
          world.cutOff(leader.index, true);
          for (long lease = leases; lease > leases - RENEWED_LEASES; lease--) {
            world.renew(leader.index, lease);
          }
          world.run(Duration.ofMillis(random.nextInt(ISOLATION_MILLIS_MAX)));
          world.cutOff(leader.index, false);
        });
  }

  /// All other members are removed while a round of renewals waits for them.
  private void shrinkToLeader() {
    world.losesNotices = true;
    world.run(Duration.ofMillis(random.nextInt(1000)));
    world.leader().ifPresent(leader -> world.change(List.of(leader.index), List.of()));
    world.run(Duration.ofMillis(random.nextInt(1000)));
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
      world.change(voters, learners);
    }
  }
}
