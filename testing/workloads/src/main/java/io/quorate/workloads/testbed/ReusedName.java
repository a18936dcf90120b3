package io.quorate.workloads.testbed;

import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.api.keyspace.BeginRestoreResponse;
import io.quorate.api.keyspace.ContinueRestoreRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Written;
import io.quorate.workloads.Setup;
import java.util.HashSet;
import java.util.Set;

/// Writes to a keyspace that it drops, creates and restores repeatedly, always with the same name.
/// No two writes get the same revision.
final class ReusedName extends TestbedWorkload {
  private static final String KEYSPACE = "reused";
  private static final Bytes KEY = Bytes.utf8("k");

  /// The revision of an empty backup, with the usual jump.
  private static final long RESTORED_REVISION = 1_000_000_001;

  private final Set<Long> revisions = new HashSet<>();

  /// The promise needs cluster version 0.6.
  private boolean hasTimeline;

  ReusedName(Setup setup, Testbed testbed) {
    super(setup, testbed, "no revision is used twice under one name", 200);
    addClients(1, () -> this::step);
  }

  private void step() {
    if (!hasTimeline) {
      sendDirectly("timelines", client -> hasTimeline = client.versions().timeline() != 0);
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> sendDirectly("drops", client -> client.dropKeyspace(KEYSPACE));
      case 1 -> sendDirectly("drops", client -> client.keyspaceAdmin().forceDrop(KEYSPACE));
      default -> sendDirectly("keyspace restores", this::restore);
    }
    sendDirectly("creations", client -> client.createKeyspace(KEYSPACE));
    sendDirectly("writes under a reused name", this::write);
  }

  /// As the command of this release, as that of 0.5, or interrupted.
  private void restore(EtcdClient client) {
    BeginRestoreResponse begun =
        client
            .keyspaceAdmin()
            .beginRestore(
                BeginRestoreRequest.newBuilder().setName(KEYSPACE).setReplace(true).build());
    if (oneIn(5)) {
      return;
    }
    client
        .keyspaceAdmin()
        .continueRestore(
            ContinueRestoreRequest.newBuilder()
                .setName(KEYSPACE)
                .setGroup(begun.getGroup())
                .setAfterRevision(1)
                .setRevision(Math.max(RESTORED_REVISION, oneIn(2) ? begun.getMinRevision() : 0))
                .setLast(true)
                .build());
  }

  private void write(EtcdClient client) {
    if (client.inKeyspace(KEYSPACE).put(KEY, Bytes.EMPTY)
        instanceof Outcome.Done<Written>(var written)) {
      testbed.require(
          "RevisionsAreUsedOnce",
          revisions.add(written.revision()),
          "a second write to keyspace %s has got revision %d",
          KEYSPACE,
          written.revision());
      // In an old cluster, the first keyspace with the name has high revisions, too.
      boolean hasJumped =
          Math.abs(written.revision() - testbed.firstRevision()) > RESTORED_REVISION / 2;
      if (written.revision() > RESTORED_REVISION && hasJumped) {
        countAnswer("writes above former revisions");
      }
    }
  }
}
