package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What is known of the damage in a store's files.
///
/// @param checkedBytes how far the present check of all files is, or the last one
/// @param bytes how much it reads in total
/// @param lastCheck when all files were read completely; empty if that has not happened since the
///   store was loaded
/// @param damagedPages that are not repaired
/// @param repairedPages since the store was loaded
/// @param lostKeys some keys of which no member has a value; they have to be written again, and
///   compacted
/// @param missingKeys some keys whose values are being fetched
/// @param awaitedMembers if no other member has these values: those that did not answer
/// @param undecidedMembers if no other member has these values: those that have not given them up,
///   maybe because their disks are full
/// @param areKeysDamaged whether one of the two copies of the keys is damaged, and not rewritten
///   yet
/// @param isOnlyCopy whether no other member has to have the values
public record FileHealth(
    long checkedBytes,
    long bytes,
    Optional<Instant> lastCheck,
    int damagedPages,
    int repairedPages,
    List<Bytes> lostKeys,
    List<Bytes> missingKeys,
    Set<NodeId> awaitedMembers,
    Set<NodeId> undecidedMembers,
    boolean areKeysDamaged,
    boolean isOnlyCopy) {
  public FileHealth {
    lostKeys = List.copyOf(lostKeys);
    missingKeys = List.copyOf(missingKeys);
    awaitedMembers = sorted(awaitedMembers);
    undecidedMembers = sorted(undecidedMembers);
  }

  private static Set<NodeId> sorted(Set<NodeId> members) {
    return members.isEmpty()
        ? Collections.emptySortedSet()
        : Collections.unmodifiableSortedSet(new TreeSet<>(members));
  }
}
