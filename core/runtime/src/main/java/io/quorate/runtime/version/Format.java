package io.quorate.runtime.version;

import static org.apiguardian.api.API.Status.INTERNAL;

import java.util.List;
import org.apiguardian.api.API;

/// The formats of stored and sent data, and the release that introduces each of their versions.
/// This table decides what a member may write: a version of a format is used only when the
/// [ClusterVersion] has reached its release.
///
/// A writer asks [#newestAt] with the cluster version, which it gets from
/// [io.quorate.runtime.GroupHost#clusterVersion] or [io.quorate.runtime.StateFiles#clusterVersion].
/// A reader takes every version, and a state machine applies every command, whatever the cluster
/// version is: members learn of a raise at different entries of the log.
///
/// The table begins with [ClusterVersion#INITIAL]. Earlier releases are told apart only by their
/// [#PEER_MESSAGES].
@API(status = INTERNAL)
@SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
public enum Format {
  LOG_SEGMENT(since("0.4", 1)),
  LOG_RECORDS(since("0.4", 1), since("0.5", 2), since("0.6", 3)),
  SNAPSHOT_FILE(since("0.4", 2)),
  SNAPSHOT_METADATA(since("0.4", 3)),
  STATE_FILE(since("0.4", 2)),
  HANDSHAKE(since("0.4", 2)),
  PEER_MESSAGES(
      since("0.1", 0),
      since("0.2", 7),
      since("0.3", 11),
      since("0.4", 13),
      since("0.5", 14),
      since("0.6", 15),
      since("0.7", 16)),
  MEMBER_CALLS(since("0.5", 1)),
  JOIN_MESSAGES(since("0.6", 1)),
  DRAWN_IDENTITY(since("0.6", 1)),
  SESSION_COMMANDS(since("0.4", 2)),
  KV_COMMANDS(since("0.4", 4), since("0.5", 5), since("0.6", 6), since("0.7", 7)),
  KV_RESULTS(since("0.4", 1)),
  KEYSPACE_FILES(since("0.4", 2), since("0.5", 3)),
  SNAPSHOT_KEYS(since("0.4", 2)),
  TRANSACTION_METADATA(since("0.4", 2)),
  DATABASE_DECISION(since("0.4", 1)),
  FINISHED_TRANSACTIONS(since("0.4", 1)),
  ARCHIVE(since("0.6", 1)),
  GROUP_BACKUP(since("0.4", 1)),
  MEMBERS_AND_KEYSPACES(since("0.4", 4), since("0.5", 6), since("0.6", 7), since("0.7", 8));

  /// The newest version of a format that a release reads.
  private record Step(ClusterVersion release, int version) {}

  /// Oldest first.
  private final List<Step> steps;

  Format(Step... steps) {
    this.steps = List.of(steps);
  }

  private static Step since(String release, int version) {
    return new Step(ClusterVersion.parse(release), version);
  }

  /// The newest version of this format that may be stored or sent at a cluster version; 0 if none.
  public int newestAt(ClusterVersion cluster) {
    for (int i = steps.size() - 1; i >= 0; i--) {
      if (!cluster.isBefore(steps.get(i).release)) {
        return steps.get(i).version;
      }
    }
    return 0;
  }

  /// The release of a peer that reads this format up to `version`, as far as this table tells.
  public ClusterVersion releaseOf(int version) {
    return steps.stream()
        .filter(step -> step.version <= version)
        .reduce(steps.getFirst(), (_, later) -> later)
        .release;
  }
}
