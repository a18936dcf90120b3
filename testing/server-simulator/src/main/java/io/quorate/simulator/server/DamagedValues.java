package io.quorate.simulator.server;

import io.quorate.simulator.world.Machine;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Alters bytes in the state files of several members at the same time. One intact copy of each
/// value remains: a member loses only values whose numbers belong to it.
///
/// Some members lose power soon afterwards, when they may be repairing the file.
final class DamagedValues {
  private static final int PAUSE_MILLIS_MAX = 150;

  /// One of this number of members loses power.
  private static final int POWER_LOSSES = 10;

  private static final int POWER_LOSS_MILLIS_MAX = 500;
  private static final int OUTAGE_MILLIS_MAX = 200;

  /// So many consecutive numbers belong to one member. A page has fewer values.
  private static final int NUMBERS = 40;

  private static final Pattern VALUE = Pattern.compile("#(\\d{6})#");
  private static final String PADDING = "-".repeat(50);

  private final ServerWorld world;
  private int number;
  private boolean stopped;

  DamagedValues(ServerWorld world) {
    this.world = world;
  }

  /// A new value with the next number.
  String next() {
    return "#%06d#%s".formatted(number++, PADDING);
  }

  void stop() {
    stopped = true;
  }

  void scheduleNext() {
    world.after(
        PAUSE_MILLIS_MAX,
        () -> {
          if (!stopped) {
            damage();
            scheduleNext();
          }
        });
  }

  private void damage() {
    List<Machine> members = world.nodes();
    int member = world.random().nextInt(members.size());
    if (members.size() > 1) {
      Machine damaged = members.get(member);
      damaged.faults().damageValue(text -> belongsTo(member, members.size(), text));
      if (world.random().nextInt(POWER_LOSSES) == 0) {
        world.after(POWER_LOSS_MILLIS_MAX, () -> losePower(damaged));
      }
    }
  }

  private void losePower(Machine machine) {
    if (!stopped) {
      machine.losePower();
      world.after(OUTAGE_MILLIS_MAX, machine::start);
    }
  }

  private static boolean belongsTo(int member, int members, String text) {
    List<MatchResult> values = VALUE.matcher(text).results().toList();
    return !values.isEmpty()
        && values.stream()
            .allMatch(value -> Integer.parseInt(value.group(1)) / NUMBERS % members == member);
  }
}
