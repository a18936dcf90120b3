package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/// Where builds between releases 0.2 and 0.3 have written what the [KeyLog] contains, if the server
/// had no other members: in the files of the pages, but in no index.
///
/// ```
/// block = 0 u64 | length of the block u32 | pages of a KeyLog, each after its length
/// ```
///
/// No other page begins like a block, because its first change would be as long as the page.
final class FormerChangedKeys {
  private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

  private FormerChangedKeys() {}

  /// Returns the changes of the page that begins with this one, with values of the same length;
  /// none if they are not in the file.
  ///
  /// @param isPage whether a block at this offset belongs to a page. A long value may look like
  ///   anything
  static List<LoggedChange> find(StateFile.Part part, LongPredicate isPage, ChangeId first)
      throws IOException {
    List<LoggedChange> found = new ArrayList<>();
    part.salvage((offset, block, _) -> {
      if (isBlock(block) && found.isEmpty() && !isPage.test(offset)) {
        found.addAll(find(block, first));
      }
    });
    return found;
  }

  private static boolean isBlock(Bytes block) {
    return block.length() > HEAD_BYTES && block.word(Long.BYTES) >>> Integer.SIZE == block.length();
  }

  private static List<LoggedChange> find(Bytes block, ChangeId first) throws IOException {
    Decoder<IOException> in =
        Decoder.of(block.slice(HEAD_BYTES, block.length() - HEAD_BYTES), IOException::new);
    while (!in.atEnd()) {
      List<LoggedChange> changes = new Page(in.bytes()).changes();
      if (KeyLog.id(changes.getFirst()).equals(first)) {
        List<LoggedChange> found = new ArrayList<>();
        for (LoggedChange change : changes) {
          found.add(KeyLog.withLength(change));
        }
        return found;
      }
    }
    return List.of();
  }
}
