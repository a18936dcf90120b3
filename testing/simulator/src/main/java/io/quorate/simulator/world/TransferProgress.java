package io.quorate.simulator.world;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Tells whether a member has fetched more of a snapshot than ever before. A transfer that begins
/// again and again is no progress.
final class TransferProgress implements BooleanSupplier {
  private final List<ReplicatedGroup> groups;
  private final Map<Member, Long> bytesMax = new HashMap<>();

  TransferProgress(List<ReplicatedGroup> groups) {
    this.groups = groups;
  }

  @Override
  public boolean getAsBoolean() {
    boolean hasAdvanced = false;
    for (ReplicatedGroup group : groups) {
      for (Member member : group.members()) {
        long bytes = member.hosted().map(replica -> replica.anyGroup().fetchedBytes()).orElse(0L);
        if (bytes > bytesMax.getOrDefault(member, 0L)) {
          bytesMax.put(member, bytes);
          hasAdvanced = true;
        }
      }
    }
    return hasAdvanced;
  }
}
