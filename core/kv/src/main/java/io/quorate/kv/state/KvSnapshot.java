package io.quorate.kv.state;

import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.Lease;
import io.quorate.kv.execute.Leases;
import java.util.Iterator;
import java.util.List;

/// Everything in a [KvStore] at one moment. Immutable; any thread may write it.
public final class KvSnapshot {
  private final KvView view;
  private final Leases.Snapshot leases;

  KvSnapshot(KvView view, Leases.Snapshot leases) {
    this.view = view;
    this.leases = leases;
  }

  /// The revision of the last change.
  public long revision() {
    return view.revision();
  }

  /// The revision of the last compaction, -1 if there was none.
  public long compactRevision() {
    return view.compactRevision();
  }

  /// The leases in the order of their ids.
  public List<Lease> leases() {
    return leases.leases();
  }

  /// Returns all versions that are still needed, in the order in which they were written. Values
  /// may have to be read from a disk.
  public Iterator<HistoryEntry> history() {
    return view.history();
  }

  /// The digest that the [#history] must have. Reads the tree of keys, and not the log.
  ///
  /// @param goesOn is called often, and may end the read with an exception
  public KeyDigest historyDigest(Runnable goesOn) {
    return view.cancelledWhen(
            () -> {
              goesOn.run();
              return false;
            })
        .historyDigest();
  }

  /// Writes the snapshot, from which [KvStore#restore] creates an equal store. Equal content
  /// results in equal bytes.
  public void writeTo(SnapshotSink sink) {
    view.writeTo(sink, leases);
  }

  /// As [#writeTo], but without the keys and their versions.
  public void writeWithoutKeysTo(SnapshotSink sink) {
    view.withoutKeys().writeTo(sink, leases);
  }
}
