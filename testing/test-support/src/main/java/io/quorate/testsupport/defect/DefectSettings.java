package io.quorate.testsupport.defect;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The settings of the simulation in which a defect is looked for. All limits are small and all
/// times short, so that much happens in little time.
///
/// | setting | meaning | default |
/// | --- | --- | --- |
/// | `nodes` | | 3 |
/// | `groups` | on each node | 1 |
/// | `every` | mean time between faults in milliseconds | 200 |
/// | `lasts` | mean duration of a fault in milliseconds, with all named kinds at full severity in each run; 0 to draw kinds, duration and severity for each run | 0 |
/// | `millis` | how long faults occur | 10000 |
/// | `clients` | | 8 |
/// | `open-sessions` | the limit of client sessions | 3 |
/// | `snapshot` | bytes of commands between snapshots | 4000 |
/// | `log-memory` | the bytes of the account for log entries; 0 for no limit | 0 |
/// | `keeps-log` | 1 to keep entries that snapshots cover, as a server does | 0 |
/// | `drops` | the number of busy groups that are dropped in the middle of the run | 0 |
/// | `moving` | the number of busy groups with three founders that move all the time | 0 |
/// | `huge`, `keys`, `long`, `registers`, `revisions`, `set` | 1 for that workload | 0 |
/// | `rate` | requests per second of all clients | 100 |
/// | `append`, `window` | bytes in one message, and in flight to one follower | 600, 2000 |
/// | `election`, `heartbeat` | milliseconds | 150, 30 |
/// | `e3pc` | 1 to simulate one transaction by that protocol instead of a cluster | 0 |
/// | `duel` | 1 for a transaction by E3PC with dueling coordinators | 0 |
/// | `erased` | 1 to search the disks for data that must be gone; the fault is an `ErasedData.Story` | 0 |
/// | `late-snapshot` | 1 to simulate a new voter that is cut off while it installs its first snapshot | 0 |
/// | `learner` | 1 to simulate a move whose learner stops; the fault is a `StoppedLearner.Story` | 0 |
/// | `lease` | with reads by lease, the clock drift that is allowed for, in per mille | 0 |
/// | `lost` | 1 to simulate a group whose members lose all copies of a value; the faults are those of `LostValues.Trouble` | 0 |
/// | `multi-paxos` | 1 to use that engine | 0 |
/// | `quiesces` | 1 to let idle groups quiesce | 0 |
/// | `restored` | 1 to simulate disks that are replaced by older copies; the fault is a `RestoredVolumes.Story` | 0 |
/// | `sessions` | 1 for clients that all read at the consistency level whose rule has to find the defect | 0 |
/// | `slow` | the microseconds of processor time for a message, to simulate only the elections of the `groups` on three such nodes | 0 |
/// | `tree` | 1 for clients with ZooKeeper's sessions and nodes | 0 |
/// | `unapplied` | 1 to simulate a leader that loses a value which only it has executed | 0 |
/// | `upgrade` | 1 to raise the cluster version | 0 |
/// | `zab` | 1 to simulate processes that broadcast by that protocol instead of a cluster; the fault is a `BroadcastSimulation.Focus` | 0 |
/// | `servers` | a workload of whole servers, or `leases`, for a test in `server-simulator` | none |
///
/// @param changed the numbers that are not at their default
/// @param servers the value of that setting, or an empty text
public record DefectSettings(Map<String, Integer> changed, String servers) {
  private static final Map<String, Integer> DEFAULTS =
      Map.ofEntries(
          Map.entry("nodes", 3),
          Map.entry("groups", 1),
          Map.entry("every", 200),
          Map.entry("lasts", 0),
          Map.entry("millis", 10_000),
          Map.entry("clients", 8),
          Map.entry("open-sessions", 3),
          Map.entry("snapshot", 4000),
          Map.entry("log-memory", 0),
          Map.entry("keeps-log", 0),
          Map.entry("drops", 0),
          Map.entry("moving", 0),
          Map.entry("keys", 0),
          Map.entry("registers", 0),
          Map.entry("huge", 0),
          Map.entry("long", 0),
          Map.entry("revisions", 0),
          Map.entry("set", 0),
          Map.entry("duel", 0),
          Map.entry("rate", 100),
          Map.entry("append", 600),
          Map.entry("window", 2000),
          Map.entry("election", 150),
          Map.entry("heartbeat", 30),
          Map.entry("e3pc", 0),
          Map.entry("erased", 0),
          Map.entry("late-snapshot", 0),
          Map.entry("learner", 0),
          Map.entry("lease", 0),
          Map.entry("lost", 0),
          Map.entry("multi-paxos", 0),
          Map.entry("quiesces", 0),
          Map.entry("restored", 0),
          Map.entry("sessions", 0),
          Map.entry("slow", 0),
          Map.entry("tree", 0),
          Map.entry("unapplied", 0),
          Map.entry("upgrade", 0),
          Map.entry("zab", 0));

  private static final String NONE = "usual";
  private static final String SERVERS = "servers ";

  public DefectSettings {
    changed = new TreeMap<>(changed);
    for (String name : changed.keySet()) {
      if (!DEFAULTS.containsKey(name)) {
        throw new IllegalArgumentException("there is no setting " + name);
      }
    }
  }

  /// Reads what [#toString] returns.
  public static DefectSettings of(String text) {
    if (text.startsWith(SERVERS)) {
      return new DefectSettings(Map.of(), text.substring(SERVERS.length()));
    }
    Map<String, Integer> changed = new TreeMap<>();
    for (String each : text.equals(NONE) ? List.<String>of() : List.of(text.split(", "))) {
      String[] parts = each.split(" ", 2);
      changed.put(parts[0], Integer.parseInt(parts[1]));
    }
    return new DefectSettings(changed, "");
  }

  public int get(String name) {
    return changed.getOrDefault(name, DEFAULTS.getOrDefault(name, 0));
  }

  public boolean is(String name) {
    return get(name) == 1;
  }

  /// Whether no setting differs from its default.
  public boolean areUsual() {
    return changed.isEmpty() && servers.isEmpty();
  }

  @Override
  public String toString() {
    if (!servers.isEmpty()) {
      return SERVERS + servers;
    }
    return changed.isEmpty()
        ? NONE
        : String.join(
            ", ", changed.entrySet().stream().map(e -> e.getKey() + " " + e.getValue()).toList());
  }
}
