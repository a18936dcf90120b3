package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// A change log in the heap, for small stores and for tests.
public final class MemoryChangeLog implements ChangeLog {
  private static final int INITIAL_CAPACITY = 16;

  /// The memory of a change in addition to its key and value.
  private static final int CHANGE_MEMORY = 160;

  // Views share the array: the log only appends to it, and replaces it to drop something.
  private @Nullable LoggedChange[] changes = new @Nullable LoggedChange[INITIAL_CAPACITY];
  private int size;

  private long bytes;
  private long droppedBytes;

  @Override
  public void append(LoggedChange change) {
    if (size == changes.length) {
      changes = Arrays.copyOf(changes, 2 * size);
    }
    changes[size++] =
        new LoggedChange(
            copy(change.kv()), change.sub(), change.replacedRevision(), change.replacedSub());
    bytes += length(change.kv());
  }

  /// A copy whose key and value do not share the array of their command.
  private static KeyValue copy(KeyValue kv) {
    return new KeyValue(
        Bytes.wrap(kv.key().toArray()),
        Bytes.wrap(kv.value().toArray()),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
  }

  private static int length(KeyValue kv) {
    return kv.key().length() + kv.value().length();
  }

  @Override
  public View view() {
    return new MemoryView(changes, size);
  }

  @Override
  public boolean isInMemory(long revision, int sub) {
    return true;
  }

  @Override
  public long memory() {
    return bytes + (long) CHANGE_MEMORY * size;
  }

  /// Copies what is needed as soon as half of the log is not.
  @Override
  public void dropped(long length, KeyTree keys) {
    droppedBytes += length;
    if (2 * droppedBytes < bytes) {
      return;
    }
    @Nullable LoggedChange[] needed = new @Nullable LoggedChange[Math.max(INITIAL_CAPACITY, size)];
    int count = 0;
    bytes = 0;
    for (int i = 0; i < size; i++) {
      LoggedChange change = changes[i];
      if (change != null
          && keys.contains(change.kv().key(), change.kv().modRevision(), change.sub())) {
        needed[count++] = change;
        bytes += length(change.kv());
      }
    }
    changes = Arrays.copyOf(needed, Math.max(INITIAL_CAPACITY, count + count / 2));
    size = count;
    droppedBytes = 0;
  }

  @Override
  public boolean maintain(KeyTree keys) {
    return false;
  }

  private static final class MemoryView implements View {
    private final @Nullable LoggedChange[] changes;
    private final int size;

    MemoryView(@Nullable LoggedChange[] changes, int size) {
      this.changes = changes;
      this.size = size;
    }

    private LoggedChange at(int index) {
      LoggedChange change = changes[index];
      assert change != null;
      return change;
    }

    /// Returns the position of the first change that is not before this one.
    private int find(long revision, int sub) {
      int low = 0;
      int high = size;
      while (low < high) {
        int middle = (low + high) >>> 1;
        LoggedChange change = at(middle);
        long found = change.kv().modRevision();
        if (found < revision || (found == revision && change.sub() < sub)) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    @Override
    public KeyValue read(long revision, int sub) {
      int found = find(revision, sub);
      if (found < size) {
        LoggedChange change = at(found);
        if (change.kv().modRevision() == revision && change.sub() == sub) {
          return change.kv();
        }
      }
      throw new IllegalArgumentException("no change %d.%d".formatted(revision, sub));
    }

    @Override
    public boolean isInMemory(long revision, int sub) {
      return true;
    }

    @Override
    public Iterator<LoggedChange> from(long first) {
      return new Iterator<>() {
        private int next = find(first, 0);

        @Override
        public boolean hasNext() {
          return next < size;
        }

        @Override
        public LoggedChange next() {
          if (!hasNext()) {
            throw new NoSuchElementException();
          }
          return at(next++);
        }
      };
    }
  }
}
