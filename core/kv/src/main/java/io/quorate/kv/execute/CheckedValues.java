package io.quorate.kv.execute;

import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.SortFile;
import io.quorate.kv.mvcc.Version;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The old values that the current command has checked before its first change.
///
/// They are held until the command ends, because a second read could fail: a value may leave the
/// cache while a long command runs, and its file may be damaged.
@NullMarked
final class CheckedValues {
  /// No account counts this memory. Further values are checked, and read again when they are used.
  private static final long HELD_BYTES_MAX = 1 << 20;

  private static final Comparator<Id> ORDER =
      Comparator.comparingLong(Id::revision).thenComparingInt(Id::sub);

  private record Id(long revision, int sub) {}

  private final ChangeLog log;

  /// Other threads get a [#view] only with an answer. By then, its map is empty for good.
  private Map<Id, KeyValue> held = new TreeMap<>(ORDER);

  private long heldBytes;

  CheckedValues(ChangeLog log) {
    this.log = log;
  }

  /// Returns false if the value is lost.
  ///
  /// @param isLong whether the command runs beside the node's thread, which evicts values
  /// @throws io.quorate.kv.UnavailableValueException if it is being repaired
  boolean check(Version version, boolean isLong) {
    boolean hasRoom = heldBytes < HELD_BYTES_MAX;
    if (!(isLong && hasRoom) && log.isInMemory(version.revision(), version.sub())) {
      return true;
    }
    try {
      KeyValue kv = view().read(version);
      if (hasRoom && held.put(new Id(version.revision(), version.sub()), kv) == null) {
        heldBytes += kv.footprint();
      }
      return true;
    } catch (LostValueException _) {
      return false;
    }
  }

  /// The log up to now, with the held values.
  ChangeLog.View view() {
    return heldBytes == 0 ? log.view() : new ViewWithHeld(log.view(), held);
  }

  /// The command has ended.
  void release() {
    if (heldBytes > 0) {
      held.clear(); // an answer may keep its view
      held = new TreeMap<>(ORDER);
      heldBytes = 0;
    }
  }

  private record ViewWithHeld(ChangeLog.View log, Map<Id, KeyValue> held)
      implements ChangeLog.View {
    @Override
    public KeyValue read(long revision, int sub) {
      KeyValue kv = held.get(new Id(revision, sub));
      return kv == null ? log.read(revision, sub) : kv;
    }

    @Override
    public boolean isInMemory(long revision, int sub) {
      return log.isInMemory(revision, sub);
    }

    @Override
    public Iterator<LoggedChange> from(long first) {
      return log.from(first);
    }

    @Override
    public boolean isExpiredFrom(long first) {
      return log.isExpiredFrom(first);
    }

    @Override
    public SortFile newSortFile() throws SortFile.UnusableException {
      return log.newSortFile();
    }
  }
}
