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
    world.delay = random.nextInt(2) * 0.1;
    stepMillis = 50 << random.nextInt(4);
    add(4, () -> world.grant(member(), ++leases, 2 + random.nextInt(4)));
    add(8, () -> world.renew(member(), Math.max(1, leases - random.nextInt(8))));
    add(random.nextInt(4), () -> world.transfer(member()));
    add(random.nextInt(3), () -> world.pause(member(), Duration.ofMillis(random.nextInt(5000))));
    add(random.nextInt(3), () -> world.cutOff(member(), random.nextInt(3) == 0));
    add(random.nextInt(4), () -> world.cut(member(), member(), random.nextBoolean()));
    add(random.nextInt(2), () -> world.members.get(member()).restart());
    add(random.nextInt(6), this::changeMembers);
  }

  /// Returns the rule that the simulation of a seed breaks; empty if there is none.
  public static String brokenRule(long seed) {
    return new RandomLeases(seed, EngineName.RAFT).run().brokenRule();
  }

  private void add(int frequency, Runnable event) {
    for (int i = 0; i < frequency; i++) {
      events.add(event);
    }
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
    world.heal();
    world.run(END);
    return world;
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
