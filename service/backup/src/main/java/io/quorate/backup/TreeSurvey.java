package io.quorate.backup;

import java.util.List;

/// What an operator should know about ZooKeeper's znodes before they move.
///
/// @param dataBytes of all znodes
/// @param largestData the znode with most data
/// @param largestChildList the znode whose list of children is the longest response
/// @param identities those in ACLs that cannot log in at a server with default settings
/// @param heapBytes an estimate of what the tree takes while it is imported
public record TreeSurvey(
    long dataBytes,
    Largest largestData,
    Largest largestChildList,
    List<Identity> identities,
    long heapBytes) {
  /// A znode and one of its sizes.
  public record Largest(String path, long bytes) {}

  /// @param name scheme and id, without the hash of a password
  /// @param znodes how many have it in their ACL
  /// @param example the path of one of them
  /// @param isSupported whether flags of the server let it log in
  /// @param advice these flags, or why there are none
  public record Identity(
      String name, int znodes, String example, boolean isSupported, String advice) {}
}
