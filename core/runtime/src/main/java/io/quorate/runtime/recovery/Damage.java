package io.quorate.runtime.recovery;

import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.codec.Inventory;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.Identity;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What is damaged on a node's disk: it was durable, and is missing or altered. Nothing was
/// changed.
///
/// @param identity of the node
/// @param log what is wrong with the log, if anything is
/// @param damagedSnapshots the damaged ones, if they are the newest of their groups
/// @param intactSnapshots the newest snapshots that are intact, by group
/// @param olderCopy what the disk holds, if the only damage is that it is an older copy
public record Damage(
    Identity identity,
    Optional<DamagedLogException> log,
    List<DamagedSnapshot> damagedSnapshots,
    Map<Long, SnapshotHead> intactSnapshots,
    Optional<Inventory> olderCopy) {
  public Damage {
    damagedSnapshots = List.copyOf(damagedSnapshots);
    intactSnapshots = Map.copyOf(intactSnapshots);
  }

  /// @param stored as its name says
  /// @param baseIndex the log goes on from each snapshot that reaches this entry
  /// @param members of its group, as far as an intact log tells
  public record DamagedSnapshot(
      Snapshot stored, DamagedSnapshotException why, long baseIndex, LoggedMembers members) {}

  /// An exception for the operator, if no peer can help.
  public RuntimeException unrecoverable() {
    return log.<RuntimeException>map(damage -> damage)
        .orElseGet(() ->
            new UncheckedIOException(
                "%s. This node has no peer that could give it another: restore its directory from an exact copy made after the node last stopped."
                    .formatted(this),
                damagedSnapshots.getFirst().why()));
  }

  /// Names each damaged file, the place in it and what is wrong.
  @Override
  public String toString() {
    List<String> all = new ArrayList<>();
    log.ifPresent(damage -> all.add(damage.damage()));
    damagedSnapshots.forEach(damaged -> all.add(String.valueOf(damaged.why().getMessage())));
    return String.join("; ", all);
  }
}
