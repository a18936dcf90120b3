package io.quorate.verify;

import io.quorate.workloads.Happening;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/// Something that happens to a cluster and ends after a while.
enum Fault {
  KILL(Need.NOTHING, target -> target.faults().kill()),
  PAUSE(Need.NOTHING, ProcessFaults::pause),
  RESTART(Need.NOTHING, target -> target.faults().restart()),
  UPGRADE(Need.NOTHING, ProcessFaults::upgrade),
  MEMBERS(Need.ETCD_API, MemberFaults::replace),
  DAMAGE(Need.ETCD_API, MemberFaults::damage),
  LIVE_DAMAGE(Need.ETCD_API, MemberFaults::damageWhileRunning),
  OLDER_VOLUME(Need.QUORATE, MemberFaults::olderVolume),
  PARTITION(Need.PROXY, target -> target.faults().partition()),
  BRIDGE(Need.PROXY, target -> target.faults().bridge()),
  ONE_WAY(Need.PROXY, target -> target.faults().oneWay()),
  SLOW(Need.PROXY, NetworkFaults::slow),
  POWER(Need.AGENT, MachineFaults::losePower),
  SLOW_SYNCS(Need.SYNCS, MachineFaults::slowSyncs),
  FAILED_SYNCS(Need.SYNCS, MachineFaults::failedSyncs),
  FULL_DISK(Need.AGENT, MachineFaults::fullDisk),
  STAYS_FULL(Need.AGENT, MachineFaults::staysFull),
  MEMORY(Need.QUORATE, MemoryFault::begin),
  CLOCK(Need.AGENT, MachineFaults::wrongTime),
  TWO(Need.AGENT, Fault::two),
  /// No cluster survives it, so it shows that lost data are found.
  LOST_SYNCS(Need.AGENT, MachineFaults::lostSyncs);

  /// What a system must allow.
  enum Need {
    NOTHING(""),
    ETCD_API("its members do not change with etcd's API"),
    QUORATE("only Quorate promises to survive it"),
    PROXY("no proxy can tell its servers' messages apart"),
    SYNCS("its servers take no Java agent, and strace is missing or not permitted"),
    AGENT("its servers take no Java agent");

    private final String reason;

    Need(String reason) {
      this.reason = reason;
    }

    /// Why faults that need this are not available.
    String reason() {
      return reason;
    }
  }

  private final Need need;

  @SuppressWarnings("ImmutableEnumChecker") // a method without state
  private final Function<FaultTarget, Happening> begin;

  Fault(Need need, Function<FaultTarget, Happening> begin) {
    this.need = need;
    this.begin = begin;
  }

  /// The name for `--faults`.
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Need need() {
    return need;
  }

  Happening begin(FaultTarget target) {
    return begin.apply(target);
  }

  /// A fault of the network, and one of a process or a disk.
  private static Happening two(FaultTarget target) {
    Happening network = any(target, PARTITION, BRIDGE, ONE_WAY, SLOW).begin(target);
    Happening node = any(target, KILL, PAUSE, POWER, SLOW_SYNCS, FULL_DISK).begin(target);
    return new Happening(
        "%s, and %s".formatted(network.description(), node.description()),
        false,
        () -> {
          node.end().run();
          network.end().run();
        });
  }

  private static Fault any(FaultTarget target, Fault... faults) {
    return faults[target.random().nextInt(faults.length)];
  }

  /// All that a cluster can survive.
  static List<Fault> all() {
    return Stream.of(values()).filter(each -> each != LOST_SYNCS).toList();
  }
}
