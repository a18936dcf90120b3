package io.quorate.verify;

import io.quorate.client.Endpoint;
import io.quorate.workloads.WorkloadKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// What a trial does: the options of the command, which are valid.
///
/// @param workloads their names
/// @param faults which may happen; none to a running cluster
/// @param duration how long the clients work, with the last time without faults
/// @param seed makes the same faults and requests again
record Plan(
    Subject subject, List<String> workloads, List<Fault> faults, Duration duration, long seed) {
  private static final Duration ROUND_MAX = Duration.ofMinutes(5);

  /// The servers that a trial tests.
  sealed interface Subject permits TestedSystem, RunningCluster {
    /// The name for people.
    String name();

    /// Why the servers cannot take a workload, if they cannot.
    Optional<String> refusal(String workload);
  }

  /// What servers say that lack the API of a workload.
  static final String NO_API = "the servers have no such API";

  record RunningCluster(String name, List<Endpoint> nodes, boolean hasKeyspaces)
      implements Subject {
    @Override
    public Optional<String> refusal(String workload) {
      if (workload.equals(WorkloadKind.COMPACTIONS.name())) {
        return Optional.of("other clients may need the history");
      }
      boolean hasApi =
          WorkloadNames.needsKeyspaces(workload) ? hasKeyspaces : !WorkloadNames.isOfTree(workload);
      return hasApi ? Optional.empty() : Optional.of(NO_API);
    }
  }

  /// The faults that can happen to the servers.
  List<Fault> possible() {
    return faults.stream().filter(this::isPossible).toList();
  }

  /// The names of the workloads that the servers can take.
  List<String> possibleWorkloads() {
    return workloads.stream().filter(name -> subject.refusal(name).isEmpty()).toList();
  }

  /// What was asked for and is not possible, with the reasons.
  List<String> unavailable() {
    Map<String, List<String>> namesByReason = new LinkedHashMap<>();
    faults.stream()
        .filter(fault -> !isPossible(fault))
        .forEach(fault -> add(namesByReason, fault.need().reason(), fault.word()));
    for (String name : workloads) {
      subject.refusal(name).ifPresent(reason -> add(namesByReason, reason, name));
    }
    List<String> all = new ArrayList<>();
    namesByReason.forEach(
        (reason, names) -> all.add("%s (%s)".formatted(String.join(", ", names), reason)));
    return all;
  }

  private static void add(Map<String, List<String>> namesByReason, String reason, String name) {
    namesByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(name);
  }

  private boolean isPossible(Fault fault) {
    return subject instanceof TestedSystem system && system.offers(fault.need());
  }

  /// Whether the servers must have an agent.
  boolean needsAgent() {
    return subject instanceof TestedSystem system
        && system.offers(Fault.Need.AGENT)
        && possible().stream()
            .map(Fault::need)
            .anyMatch(need -> need == Fault.Need.AGENT || need == Fault.Need.SYNCS);
  }

  /// The same in several parts, whose histories stay so small that they can be judged.
  List<Plan> rounds() {
    int count = (int) Math.ceilDiv(duration.toMillis(), ROUND_MAX.toMillis());
    return IntStream.range(0, count)
        .mapToObj(i -> new Plan(subject, workloads, faults, duration.dividedBy(count), seed + i))
        .toList();
  }
}
