package io.quorate.server.keyspace.hosting;

import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.TimelineCommand;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.transaction.Scheduler;
import java.util.function.Consumer;

/// Begins the cluster's [timelines][ClusterState#timeline], and keeps its
/// [io.quorate.server.cluster.UsedRevisions] and this server's replicas in step: it gives the
/// replicas their floors, and reports their revisions.
///
/// Used on the node's thread.
public final class TimelineKeeper implements KeyspaceDuty {
  /// After an upgrade, all keyspaces may have to report at once.
  private static final int REPORTS_MAX = 32;

  private final GroupHost node;
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final Scheduler scheduler;
  private int submitting;
  private boolean areFloorsUnknown;

  /// False while earlier reports are under way, so that none is sent twice.
  private boolean mayReport;

  TimelineKeeper(
      GroupHost node,
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      Scheduler scheduler) {
    this.node = node;
    this.state = state;
    this.cluster = cluster;
    this.scheduler = scheduler;
  }

  /// Whether the cluster version allows timelines. Thread-safe.
  public boolean isSupported() {
    return ClusterState.supportsTimelines(node.clusterVersion());
  }

  /// Whether the cluster could have a timeline, and has none yet. Thread-safe.
  boolean isFirstDue() {
    return state.timeline() == 0 && isSupported();
  }

  /// Thread-safe.
  void beginFirst(Consumer<Outcome<?>> then) {
    submit(new TimelineCommand.Begin(0, newId(), 0, false), then);
  }

  /// Ends the present timeline, and lets all keyspaces skip revisions. The state must have been
  /// read linearizably since the loss. If another server ends the timeline first, that counts.
  ///
  /// @param lostRevisions 0 to skip none
  public void beginAfterLoss(long lostRevisions, Consumer<Outcome<?>> then) {
    if (state.timeline() == 0) {
      // Otherwise the command could lose against a first timeline, which skips nothing.
      beginFirst(outcome -> {
        if (outcome instanceof Outcome.Done<?>) {
          beginAfterLoss(lostRevisions, then);
        } else {
          then.accept(outcome);
        }
      });
    } else {
      submit(
          new TimelineCommand.Begin(state.timeline(), newId(), lostRevisions, lostRevisions > 0),
          then);
    }
  }

  private long newId() {
    return 1 + scheduler.random(Long.MAX_VALUE - 1);
  }

  /// Thread-safe.
  public void submit(TimelineCommand command, Consumer<Outcome<?>> then) {
    cluster.submit(command.encode(), then::accept);
  }

  void setFloorsUnknown(boolean areUnknown) {
    areFloorsUnknown = areUnknown;
  }

  /// A keyspace that is being restored gets its keys first, with their earlier revisions.
  void giveFloor(Keyspace keyspace) {
    if (areFloorsUnknown) {
      keyspace.keys().floor().setUnknown();
    } else if (keyspace.entry().isRestoring()) {
      keyspace.keys().floor().set(0);
    } else {
      keyspace.setFloor(state.usedRevisions().floorOf(keyspace.entry().name()));
    }
    if (!keyspace.keys().floor().isReached() || isPending(keyspace)) {
      keyspace.requestVisit();
    }
  }

  /// To be called regularly.
  void maintain() {
    if (submitting == 0 && isFirstDue() && cluster.status().engine().leads()) {
      submitting++;
      beginFirst(_ -> submitting--);
    }
    mayReport = submitting == 0 && isSupported() && state.timeline() != 0;
  }

  /// Every replica reports, since its group may have no leader.
  @Override
  public void perform(Keyspace keyspace) {
    if (mayReport && submitting < REPORTS_MAX && isPending(keyspace)) {
      submitting++;
      submit(
          new TimelineCommand.Report(keyspace.entry().group(), keyspace.changes().revision()),
          _ -> submitting--);
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    return state
        .usedRevisions()
        .needsReport(keyspace.entry().name(), keyspace.changes().revision());
  }
}
