package io.quorate.protocol.raft;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive entries in a few arrays. Otherwise each command takes five objects. Immutable.
final class PackedEntries {
  static final int COUNT = 128;

  /// Copying a longer command takes more time than its objects cost.
  static final int PAYLOAD_BYTES_MAX = 1 << 10;

  // The numbers of a command. Its payload ends where the next one begins.
  private static final int TERM = 0;
  private static final int ORIGIN = 1;
  private static final int SEQUENCE = 2;
  private static final int START = 3;
  private static final int NUMBERS = 4;

  private final long firstIndex;
  private final long[] numbers = new long[COUNT * NUMBERS];
  private final byte[] payloads;

  /// Entries with other contents than short commands, as they are.
  private final @Nullable Entry[] others = new @Nullable Entry[COUNT];

  /// @param entries exactly [#COUNT]
  PackedEntries(List<Entry> entries) {
    firstIndex = entries.getFirst().index();
    int bytes = 0;
    for (int i = 0; i < COUNT; i++) {
      Entry entry = entries.get(i);
      numbers[i * NUMBERS + START] = bytes;
      if (entry.content() instanceof Content.Command(var id, var payload)
          && payload.length() <= PAYLOAD_BYTES_MAX) {
        numbers[i * NUMBERS + TERM] = entry.term();
        numbers[i * NUMBERS + ORIGIN] = id.origin();
        numbers[i * NUMBERS + SEQUENCE] = id.sequence();
        bytes += payload.length();
      } else {
        others[i] = entry;
      }
    }
    payloads = new byte[bytes];
    for (int i = 0; i < COUNT; i++) {
      if (others[i] == null
          && entries.get(i).content() instanceof Content.Command(_, var payload)) {
        payload.copyRange(0, payload.length(), payloads, start(i));
      }
    }
  }

  private int start(int at) {
    return at == COUNT ? payloads.length : (int) numbers[at * NUMBERS + START];
  }

  Entry get(int at) {
    Entry other = others[at];
    if (other != null) {
      return other;
    }
    int first = at * NUMBERS;
    return new Entry(
        numbers[first + TERM],
        firstIndex + at,
        new Content.Command(
            new RequestId(numbers[first + ORIGIN], numbers[first + SEQUENCE]),
            Bytes.wrap(payloads, start(at), start(at + 1) - start(at))));
  }
}
