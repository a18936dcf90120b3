package io.quorate.server;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.runtime.NodeHandle;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.Participant;
import io.quorate.transaction.Participants;
import io.quorate.transaction.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the sessions and replaces the history of each keyspace, after this server has resumed with
/// an older copy of its disk. Acknowledged writes may be lost, as after a [QuorumRecovery].
///
/// Each start repeats this until [QuorumRecovery#RECORD] says that it is done.
final class HistoryReplacement {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryReplacement.class);
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(100));
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Participants keyspaces;
  private final Scheduler scheduler;
  private final Path record;
  private final String report;
  private final Set<Long> replaced = new TreeSet<>();

  private HistoryReplacement(ServerCore core, Path record, String report) {
    this.keyspaces = core.participants();
    this.scheduler = core.keyspaces().scheduler();
    this.record = record;
    this.report = report;
  }

  static void startIfDue(NodeHandle node, ServerCore core, Path dataFolder) throws IOException {
    OptionalLong start = node.resumption();
    if (start.isEmpty()) {
      return;
    }
    Path record = dataFolder.resolve(QuorumRecovery.RECORD);
    String report =
        "the cluster has continued from older copies of its disks (start %d of this server), under a new history. Revisions can repeat: restart all clients"
            .formatted(start.getAsLong());
    if (!Files.exists(record) || !Files.readString(record).contains(report)) {
      core.keyspaces().scheduler().execute(new HistoryReplacement(core, record, report)::refresh);
    }
  }

  /// The copy may not know all keyspaces.
  private void refresh() {
    keyspaces.refresh(outcome -> after(outcome, this::replaceNext));
  }

  private void replaceNext() {
    keyspaces.all().stream()
        .filter(keyspace -> !replaced.contains(keyspace.id().value()))
        .findFirst()
        .ifPresentOrElse(this::replace, () -> scheduler.runInBackground(this::finish));
  }

  private void replace(Participant keyspace) {
    keyspace.replaceHistory(
        1 + RANDOM.nextLong(Long.MAX_VALUE - 1),
        outcome ->
            after(
                outcome,
                () -> {
                  replaced.add(keyspace.id().value());
                  replaceNext();
                }));
  }

  private void after(Outcome<?> outcome, Runnable next) {
    if (outcome instanceof Outcome.Done) {
      next.run();
    } else {
      scheduler.schedule(BACKOFF.pause(scheduler::random), this::refresh);
    }
  }

  private void finish() {
    LOG.warn("{}", report);
    try {
      DurableFiles.append(record, List.of(Instant.now() + " " + report));
    } catch (IOException e) {
      LOG.warn(
          "cannot write {}, so the next start replaces the history again: {}",
          record,
          e.getMessage());
    }
  }
}
