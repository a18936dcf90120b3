package io.quorate.runtime.recovery;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;

/// What an application knows about its groups, for a node that rebuilds its disk.
///
/// @param reader gets each snapshot that the node fetches, on a background thread
/// @param nodeRemedy what an operator can do about nodes that never answer; may be empty
/// @param groupRemedy the same for groups that no other node can provide
public record RebuildGuide(
    Reader reader, WriteFilter writes, String nodeRemedy, String groupRemedy) {
  public static final RebuildGuide NONE =
      new RebuildGuide((_, _) -> Listing.EMPTY, WriteFilter.ALL_COMMANDS, "", "");

  /// What the snapshot of one group says about other groups.
  ///
  /// @param names for the log, by group
  /// @param heldGroups have a replica on this node. If it is the only one, a damaged log may have
  ///   no trace of the group, and the node must not found it again
  public record Listing(Map<Long, String> names, Set<Long> heldGroups) {
    public static final Listing EMPTY = new Listing(Map.of(), Set.of());
  }

  /// Finds the [Listing] in the content of a snapshot.
  public interface Reader {
    Listing read(long group, InputStream content) throws IOException;
  }
}
