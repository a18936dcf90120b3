package io.quorate.server.keyspace.hosting;

import io.quorate.memory.Account;
import io.quorate.server.cluster.ChunkedMap;
import io.quorate.server.flags.AutoCompaction;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.server.keyspace.space.Compactor;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Maintains each keyspace that is visited, and tells all keyspaces about the memory that they
/// share. Used on the node's thread.
final class KeyspaceUpkeep implements KeyspaceDuty {
  /// How often all keyspaces are visited while the resident memory is scarce and changes.
  private static final long SCARCITY_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final Account resident;
  private final SessionIds sessionIds;
  private final BooleanSupplier endsSessionsInParts;
  private AutoCompaction compaction = new AutoCompaction.Off();
  private volatile ChunkedMap<String, Keyspace> seenKeyspaces = ChunkedMap.empty();
  private boolean sharesMemory;
  private long seenResidentBytes;
  private long nextScarcityCheck;

  // Whether a keyspace has used a feature that all members had to know. This suffices while a
  // member is down whose release this server does not know.
  boolean hasUsedLeases;
  boolean hasUsedTrees;
  boolean hasUsedNodeQuotas;
  boolean hasUsedRandomSessionIds;

  KeyspaceUpkeep(Account resident, SessionIds sessionIds, BooleanSupplier endsSessionsInParts) {
    this.resident = resident;
    this.sessionIds = sessionIds;
    this.endsSessionsInParts = endsSessionsInParts;
  }

  /// To be called before each run of the visits.
  ///
  /// @param byName the default keyspace first
  void prepare(ChunkedMap<String, Keyspace> byName, AutoCompaction wanted, long now) {
    List<Keyspace> hosted = byName.values();
    compaction = wanted;
    // Every server has the default keyspace, so an empty one needs no memory kept for it.
    boolean shares =
        hosted.size() > 2 || (hosted.size() == 2 && hosted.getFirst().size().bytesInUse() != 0);
    for (var change : byName.changesSince(seenKeyspaces)) {
      Keyspace added = change.after();
      if (added != null) {
        added.shareMemory(shares);
        added.watcherShare().divideAmong(() -> seenKeyspaces.size());
      }
    }
    seenKeyspaces = byName;
    if (shares != sharesMemory) {
      sharesMemory = shares;
      hosted.forEach(each -> each.shareMemory(shares));
      hosted.forEach(Keyspace::requestVisit);
    }
    if (now >= nextScarcityCheck
        && resident.bytes() != seenResidentBytes
        && Compactor.isMemoryScarce(resident)) {
      nextScarcityCheck = now + SCARCITY_INTERVAL_NANOS;
      seenResidentBytes = resident.bytes();
      hosted.forEach(Keyspace::requestVisit);
    }
  }

  @Override
  public void perform(Keyspace keyspace) {
    hasUsedLeases |= keyspace.hasUsedLeases();
    hasUsedTrees |= keyspace.hasTree();
    hasUsedNodeQuotas |= keyspace.hasNodeQuotas();
    hasUsedRandomSessionIds |= keyspace.hasRandomSessionIds();
    keyspace.maintain(compaction, sessionIds, endsSessionsInParts);
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    return false; // the keyspace names its own time
  }
}
