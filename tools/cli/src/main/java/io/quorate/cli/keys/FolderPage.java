package io.quorate.cli.keys;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Found;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.client.ReadOptions;
import io.quorate.client.ReadOptions.Content;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A page of what is directly below a prefix: keys, and folders of keys.
///
/// A folder is a longer prefix that ends with a separator. The search reads a few keys at a time.
/// If they end within a folder, it goes on behind that folder. So a folder takes at most one
/// request, however many keys it has. The number of its keys follows from how many are left in the
/// range afterwards.
final class FolderPage {
  private static final int ENTRIES_MAX = 200;
  private static final int KEYS_A_REQUEST = 50;

  /// A short page now is better than a full one that takes long.
  private static final Duration TIME_MAX = Duration.ofMillis(300);

  private static final Bytes NO_END = KeyRange.prefix(Bytes.EMPTY).end();

  /// A key or a folder.
  sealed interface Entry {}

  /// @param value without its value
  record Key(KeyValue value) implements Entry {}

  record Folder(Bytes prefix, long keys) implements Entry {}

  private final EtcdClient client;
  private final ReadOptions options;
  private final Bytes prefix;
  private final Bytes separator;
  private final Bytes end;
  private final List<Entry> entries = new ArrayList<>();
  private @Nullable Bytes next; // null after the last key

  /// A folder that reaches beyond the keys that were read; null if there is none.
  private @Nullable Bytes longFolder;

  private long keysFromLongFolder;

  private FolderPage(
      EtcdClient client, ReadLevel level, Bytes prefix, Bytes separator, Bytes start, Bytes first) {
    this.client = client;
    this.options =
        ReadOptions.DEFAULT.withLevel(level).withContent(Content.KEYS).withLimit(KEYS_A_REQUEST);
    this.prefix = prefix;
    this.separator = separator;
    this.end = KeyRange.prefix(start).end();
    this.next = KeyRange.from(first).first();
  }

  /// Reads a page.
  ///
  /// @param separator empty for a list without folders
  /// @param start what the keys must begin with: the prefix, or more
  /// @param first where the page begins: `start`, or [#next] of the page before
  static FolderPage read(
      EtcdClient client, ReadLevel level, Bytes prefix, Bytes separator, Bytes start, Bytes first) {
    FolderPage page = new FolderPage(client, level, prefix, separator, start, first);
    long startNanos = System.nanoTime();
    while (page.next != null
        && (page.longFolder != null
            || (page.entries.size() < ENTRIES_MAX
                && System.nanoTime() - startNanos < TIME_MAX.toNanos()))) {
      page.readFrom(page.next);
    }
    return page;
  }

  List<Entry> entries() {
    return entries;
  }

  /// Where the next page begins; empty after the last key.
  Optional<Bytes> next() {
    return Optional.ofNullable(next);
  }

  private void readFrom(Bytes first) {
    Found found = client.get(new KeyRange(first, end), options);
    if (longFolder != null) {
      entries.add(new Folder(longFolder, Math.max(1, keysFromLongFolder - found.count())));
      longFolder = null;
    }
    List<KeyValue> keys = found.keyValues();
    boolean isAll = keys.size() >= found.count();
    for (int i = 0; i < keys.size(); ) {
      Bytes folder = folderOf(keys.get(i).key());
      if (folder.isEmpty()) {
        entries.add(new Key(keys.get(i)));
        i++;
        continue;
      }
      int behind = i + 1;
      while (behind < keys.size() && keys.get(behind).key().startsWith(folder)) {
        behind++;
      }
      if (behind == keys.size() && !isAll) {
        goOnBehind(folder, found.count() - i);
        return;
      }
      entries.add(new Folder(folder, behind - i));
      i = behind;
    }
    next = isAll ? null : successor(keys.getLast().key());
  }

  /// @param left how many keys the range has from the folder on
  private void goOnBehind(Bytes folder, long left) {
    Bytes behind = KeyRange.prefix(folder).end();
    if (behind.equals(NO_END)) {
      entries.add(new Folder(folder, left));
      next = null;
    } else {
      longFolder = folder;
      keysFromLongFolder = left;
      next = behind;
    }
  }

  /// The folder below the prefix that contains a key; empty if the key is in none. A separator
  /// right behind the prefix ends no folder, so `/a/b` is in the folder `/a/`.
  private Bytes folderOf(Bytes key) {
    int from = prefix.length();
    if (separator.isEmpty()) {
      return Bytes.EMPTY;
    }
    while (isSeparatorAt(key, from)) {
      from += separator.length();
    }
    for (int i = from; i + separator.length() <= key.length(); i++) {
      if (isSeparatorAt(key, i)) {
        return key.slice(0, i + separator.length());
      }
    }
    return Bytes.EMPTY;
  }

  private boolean isSeparatorAt(Bytes key, int index) {
    return index + separator.length() <= key.length()
        && key.slice(index, separator.length()).equals(separator);
  }

  /// The lowest key that is greater.
  private static Bytes successor(Bytes key) {
    return Bytes.wrap(Arrays.copyOf(key.toArray(), key.length() + 1));
  }
}
