package io.quorate.client;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.api.replica.DescribeResponse;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// What a member knows about the releases in its cluster.
///
/// @param release its own, such as `0.5`; absent if that is 0.4 or an earlier one, as is `cluster`
/// @param cluster the cluster version
/// @param members all members, also the one that has answered
/// @param timeline changes with every restore and recovery of the cluster; 0 if it has none
@API(status = INTERNAL)
public record ClusterVersions(
    Optional<String> release, Optional<String> cluster, List<Member> members, long timeline) {
  /// @param release the last known one
  /// @param pin its pin of the cluster version, if that is below its release
  /// @param takesPart whether it is connected, and negotiates the cluster version
  public record Member(
      long id, Optional<String> release, Optional<String> pin, boolean takesPart) {}

  static ClusterVersions of(DescribeResponse response) {
    return new ClusterVersions(
        given(response.getRelease()),
        given(response.getClusterVersion()),
        response.getMemberVersionsList().stream()
            .map(each ->
                new Member(
                    each.getId(),
                    given(each.getRelease()),
                    given(each.getPin()),
                    each.getTakesPart()))
            .toList(),
        response.getTimeline());
  }

  private static Optional<String> given(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }
}
