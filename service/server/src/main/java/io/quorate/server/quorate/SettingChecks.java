package io.quorate.server.quorate;

import io.grpc.Status;
import io.quorate.api.keyspace.Retention;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.flags.AutoCompaction;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.rpc.OpenCall;
import java.time.Duration;
import java.util.Optional;

/// Checks the settings in one request of the `Keyspaces` service, and keeps the first objection.
final class SettingChecks {
  static final Status UNSUPPORTED =
      Status.FAILED_PRECONDITION.withDescription(
          "quorate: bound users, placement, limits and updates of keyspaces need cluster version 0.5; upgrade all members and remove --cluster-version (see quorate status)");

  /// Durations are computed in nanoseconds, so they must be far below 292 years.
  private static final long MILLIS_MAX = Duration.ofDays(36_500).toMillis();

  private static final long SECOND_MILLIS = 1000;

  private final HostedKeyspaces keyspaces;
  private final ClusterState state;
  private Optional<Status> objection = Optional.empty();
  private long replicas;

  SettingChecks(HostedKeyspaces keyspaces, ClusterState state) {
    this.keyspaces = keyspaces;
    this.state = state;
  }

  long inRange(String setting, long value, long min, long max) {
    if (value < min || value > max) {
      object(
          "%s is %d, but must be %s"
              .formatted(setting, value, value < min ? "at least " + min : "at most " + max));
    }
    return value;
  }

  long rateOf(String keyspace, String unit, long perSecond) {
    if (perSecond != 0 && keyspace.equals(Keyspaces.OF_TREES)) {
      object(
          "the keyspace '%s' cannot have a rate limit, since ZooKeeper's port applies none; omit the limit"
              .formatted(keyspace));
    }
    return inRange("the limit of %s per second".formatted(unit), perSecond, 0, Long.MAX_VALUE);
  }

  Duration duration(String setting, long millis) {
    return Duration.ofMillis(
        inRange(setting + " in milliseconds", millis, SECOND_MILLIS, MILLIS_MAX));
  }

  int replicas(int count) {
    replicas = Integer.toUnsignedLong(count);
    return count;
  }

  int replicasOf(String keyspace, int count) {
    if (count != 0 && keyspace.equals(Keyspaces.OF_TREES)) {
      object(
          "the keyspace '%s' is always on every member; omit the number of replicas"
              .formatted(keyspace));
    }
    return replicas(count);
  }

  Optional<AutoCompaction> retention(Retention message) {
    if (message.getRuleCase() == Retention.RuleCase.RULE_NOT_SET) {
      return Optional.empty();
    } else if (message.getPeriodMillis() != 0) {
      return Optional.of(
          new AutoCompaction.Periodic(duration("the retention", message.getPeriodMillis())));
    }
    long revisions =
        inRange("the retention in revisions", message.getRevisions(), 0, Long.MAX_VALUE);
    return Optional.of(
        revisions == 0 ? new AutoCompaction.Off() : new AutoCompaction.Revisions(revisions));
  }

  void object(String reason) {
    if (objection.isEmpty()) {
      objection = Optional.of(Status.INVALID_ARGUMENT.withDescription("quorate: " + reason));
    }
  }

  /// Runs the change if all settings are valid and the cluster can have them. Otherwise the call
  /// fails.
  void ifAllowed(OpenCall call, Runnable change) {
    if (objection.isPresent()) {
      call.fail(objection.get());
      return;
    }
    keyspaces
        .changes()
        .placementSupport()
        .await(isSupported -> {
          if (isSupported) {
            keyspaces.refresh(
                outcome -> call.continueRead(outcome, _ -> ifEnoughMembers(call, change)));
          } else {
            call.fail(UNSUPPORTED);
          }
        });
  }

  private void ifEnoughMembers(OpenCall call, Runnable change) {
    long voters = state.members().stream().filter(member -> !member.learner()).count();
    if (replicas <= voters) {
      change.run();
    } else {
      call.fail(
          Status.FAILED_PRECONDITION.withDescription(
              "quorate: %d replicas need as many voting members, but the cluster has %d; add members first"
                  .formatted(replicas, voters)));
    }
  }
}
