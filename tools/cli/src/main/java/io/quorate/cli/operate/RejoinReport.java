package io.quorate.cli.operate;

import io.quorate.client.ClusterMember;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The result of `quorate rejoin`.
///
/// @param removed the ID of the lost member, as etcdctl prints it
/// @param added the ID of the new member
/// @param learner whether the new member stays a learner
/// @param start the command that starts it, without the flags that stay the same
record RejoinReport(
    String name,
    String removed,
    String added,
    List<String> peerUrls,
    boolean learner,
    List<String> start) {
  RejoinReport {
    peerUrls = List.copyOf(peerUrls);
    start = List.copyOf(start);
  }

  /// @param others the members after the removal
  static RejoinReport of(ClusterMember lost, ClusterMember added, List<ClusterMember> others) {
    String cluster =
        Stream.concat(others.stream(), Stream.of(lost))
            .filter(member -> !member.name().isEmpty())
            .flatMap(member -> member.peerUrls().stream().map(url -> member.name() + "=" + url))
            .collect(Collectors.joining(","));
    return new RejoinReport(
        lost.name(),
        Long.toHexString(lost.id()),
        Long.toHexString(added.id()),
        added.peerUrls(),
        added.learner(),
        List.of(
            "quorate",
            "server",
            "--name",
            lost.name(),
            "--initial-cluster-state",
            "existing",
            "--initial-cluster",
            cluster,
            "--initial-advertise-peer-urls",
            String.join(",", added.peerUrls())));
  }

  List<String> lines() {
    return List.of(
        "Replaced member %2$s (%1$s) by the new member %3$s.".formatted(name, removed, added),
        "Start it with an empty data directory, the same other flags, and:",
        "",
        "  " + String.join(" ", start),
        "",
        learner
            ? "It stays a learner, as before."
            : "It is a learner until it has 90% of the log. Then it becomes a voter automatically.");
  }
}
