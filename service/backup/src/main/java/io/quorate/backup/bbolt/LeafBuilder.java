package io.quorate.backup.bbolt;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Collects the elements of one leaf. Its buffers are used again for the next one.
final class LeafBuilder {
  /// The numbers of each element: flags, and the lengths of key and value.
  private int[] numbers = new int[3 * 64];

  private int count;

  /// The keys and values, one after the other.
  private byte[] data = new byte[4096];

  private int dataBytes;

  boolean isEmpty() {
    return count == 0;
  }

  /// The size of the leaf with its head.
  int bytes() {
    return Format.PAGE_HEAD_BYTES + count * Format.ELEMENT_BYTES + dataBytes;
  }

  /// How much an element adds to [#bytes].
  static long bytes(ByteBuffer key, ByteBuffer value) {
    return (long) Format.ELEMENT_BYTES + key.remaining() + value.remaining();
  }

  void add(int flags, ByteBuffer key, ByteBuffer value) {
    if (numbers.length < 3 * (count + 1)) {
      numbers = Arrays.copyOf(numbers, 2 * numbers.length);
    }
    numbers[3 * count] = flags;
    numbers[3 * count + 1] = key.remaining();
    numbers[3 * count + 2] = value.remaining();
    count++;
    append(key);
    append(value);
  }

  private void append(ByteBuffer bytes) {
    int length = bytes.remaining();
    if (data.length - dataBytes < length) {
      data = Arrays.copyOf(data, Math.max(2 * data.length, Math.addExact(dataBytes, length)));
    }
    bytes.get(data, dataBytes, length);
    dataBytes += length;
  }

  Bytes firstKey() {
    return Bytes.wrap(Arrays.copyOf(data, numbers[1]));
  }

  /// Appends the leaf to the file, and begins an empty one. Returns its number.
  long writeTo(PageWriter pages) throws IOException {
    putElements(pages.begin(Format.LEAF, count, bytes()));
    clear();
    return pages.end();
  }

  /// Writes the leaf without a page of its own.
  void writeTo(ByteBuffer target) {
    PageWriter.putHead(target, 0, Format.LEAF, count, 0);
    putElements(target);
    clear();
  }

  private void putElements(ByteBuffer target) {
    int at = count * Format.ELEMENT_BYTES;
    for (int i = 0; i < count; i++) {
      int keyBytes = numbers[3 * i + 1];
      int valueBytes = numbers[3 * i + 2];
      target.putInt(numbers[3 * i]).putInt(at).putInt(keyBytes).putInt(valueBytes);
      at += keyBytes + valueBytes - Format.ELEMENT_BYTES;
    }
    target.put(data, 0, dataBytes);
  }

  private void clear() {
    count = 0;
    dataBytes = 0;
  }
}
