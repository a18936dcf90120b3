package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/// The names of a node's children in one array. So they take about as much memory as their
/// encoding, by which answers are limited; as strings, short names would take ten times as much.
///
/// Only [TreeReader] appends to it, before it returns the list.
final class NameList extends AbstractList<String> implements RandomAccess {
  private byte[] text = new byte[0];
  private int[] ends = new int[0];
  private int size;

  void append(Bytes name) {
    int start = startOf(size);
    if (name.length() > text.length - start) {
      text = Arrays.copyOf(text, start + name.length() + start / 2);
    }
    if (size == ends.length) {
      ends = Arrays.copyOf(ends, size + 4 + size / 2);
    }
    name.copyRange(0, name.length(), text, start);
    ends[size++] = start + name.length();
  }

  /// The length of all names, and four more for each.
  long encodedLength() {
    return startOf(size) + (long) Integer.BYTES * size;
  }

  private int startOf(int index) {
    return index == 0 ? 0 : ends[index - 1];
  }

  @Override
  public String get(int index) {
    int start = startOf(Objects.checkIndex(index, size));
    return new String(text, start, ends[index] - start, StandardCharsets.UTF_8);
  }

  @Override
  public int size() {
    return size;
  }
}
