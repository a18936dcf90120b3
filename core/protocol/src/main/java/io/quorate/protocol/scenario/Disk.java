package io.quorate.protocol.scenario;

import io.quorate.protocol.Engine;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import java.util.List;
import java.util.Map;

/// What one server holds durably, and how its engine starts from it.
public interface Disk {
  /// An engine after a crash. It knows only what is on this disk.
  Engine start();

  void write(Write write);

  /// A snapshot, the server's own or another's, is durable.
  ///
  /// @throws UnsupportedOperationException if the protocol has no snapshots
  default void snapshot(SnapshotHead head) {
    throw noSnapshots();
  }

  /// The newest snapshot that is durable.
  ///
  /// @throws UnsupportedOperationException if the protocol has no snapshots
  default SnapshotHead newest() {
    throw noSnapshots();
  }

  /// All that was here is lost. What takes its place is another server's snapshot, and that this
  /// one has taken part in all epochs up to this one.
  ///
  /// @throws UnsupportedOperationException if the protocol has no snapshots
  default void rebuild(Engine.Epoch highest, SnapshotHead snapshot) {
    throw noSnapshots();
  }

  /// The log, or the state, of the engine that was started last, in one line.
  String log();

  /// What that engine knows besides its log: names with values, in the order to show.
  Map<String, String> values();

  /// The log of that engine.
  List<LogEntry> entries();

  private static RuntimeException noSnapshots() {
    return new UnsupportedOperationException("this protocol has no snapshots");
  }
}
