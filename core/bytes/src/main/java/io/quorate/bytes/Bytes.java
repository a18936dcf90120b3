package io.quorate.bytes;

import static org.apiguardian.api.API.Status.STABLE;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apiguardian.api.API;

/// An immutable sequence of bytes. It is equal by content and ordered as unsigned bytes, and its
/// CRC-32C is computed at most once.
///
/// Arrays are wrapped, not copied, so that the bytes of a command exist once between the socket and
/// the store. The caller must not change an array after wrapping it. A slice shares the array and
/// keeps all of it in memory.
///
/// Instances may be shared between threads.
@API(status = STABLE)
public final class Bytes implements Comparable<Bytes> {
  /// The empty sequence.
  public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final byte[] array;
  private final int offset;
  private final int length;

  // Zero means "not computed", so a checksum that is zero is computed each time. Concurrent threads
  // write the same value.
  private int crc;

  private Bytes(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /// Wraps `array`, which the caller must not change afterwards.
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
  }

  /// Wraps a range of `array`, which the caller must not change afterwards.
  ///
  /// @throws IndexOutOfBoundsException if the range is not inside the array
  public static Bytes wrap(byte[] array, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, array.length);
    return length == 0 ? EMPTY : new Bytes(array, offset, length);
  }

  /// Copies the next `length` bytes of `source` and advances its position.
  ///
  /// @throws java.nio.BufferUnderflowException if fewer bytes remain
  public static Bytes copyOf(ByteBuffer source, int length) {
    byte[] copy = new byte[length];
    source.get(copy);
    return wrap(copy);
  }

  /// The UTF-8 encoding of `text`.
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return length;
  }

  public boolean isEmpty() {
    return length == 0;
  }

  /// The byte at `index`, counted from 0.
  public byte at(int index) {
    return array[offset + Objects.checkIndex(index, length)];
  }

  /// Returns a part of this sequence that shares its array.
  public Bytes slice(int from, int length) {
    Objects.checkFromIndexSize(from, length, this.length);
    return wrap(array, offset + from, length);
  }

  /// The size of the arrays behind this sequence and another one. An array that both share counts
  /// once.
  @SuppressWarnings("ReferenceEquality") // a shared array counts once, equal ones twice
  public long memoryWith(Bytes other) {
    return array == other.array ? array.length : (long) array.length + other.array.length;
  }

  public boolean startsWith(Bytes prefix) {
    return length >= prefix.length
        && Arrays.equals(
            array,
            offset,
            offset + prefix.length,
            prefix.array,
            prefix.offset,
            prefix.offset + prefix.length);
  }

  /// The CRC-32C (Castagnoli) of the content.
  public int crc32c() {
    int known = crc;
    if (known == 0) {
      CRC32C computed = new CRC32C();
      computed.update(array, offset, length);
      known = (int) computed.getValue();
      crc = known;
    }
    return known;
  }

  /// The big-endian number in the four bytes at `index`.
  int intAt(int index) {
    Objects.checkFromIndexSize(index, Integer.BYTES, length);
    return (int) INT.get(array, offset + index);
  }

  /// Copies the content into `target` from `index` on.
  void copyTo(byte[] target, int index) {
    System.arraycopy(array, offset, target, index, length);
  }

  /// Appends the content to `target` and advances its position.
  ///
  /// @throws java.nio.BufferOverflowException if it does not fit
  public void writeTo(ByteBuffer target) {
    target.put(array, offset, length);
  }

  /// A read-only view of the content, without a copy.
  public ByteBuffer asBuffer() {
    return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
  }

  /// A copy of the content.
  public byte[] toArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /// The content decoded as UTF-8; malformed input becomes replacement characters.
  public String toUtf8() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  /// Compares the bytes from `from` to `to`, exclusive, with a range of an array, in the order of
  /// [#compareTo].
  public int compareRange(int from, int to, byte[] other, int otherFrom, int otherTo) {
    Objects.checkFromToIndex(from, to, length);
    Objects.checkFromToIndex(otherFrom, otherTo, other.length);
    // Most searches are decided by the first bytes, sooner than the JDK's method has begun.
    int common = Math.min(to - from, otherTo - otherFrom);
    for (int at = 0; at < common; at += Long.BYTES) {
      if (at == 2 * Long.BYTES) {
        return Arrays.compareUnsigned(array, offset + from, offset + to, other, otherFrom, otherTo);
      }
      long own = wordOf(array, offset + from + at, common - at);
      long others = wordOf(other, otherFrom + at, common - at);
      if (own != others) {
        return Long.compareUnsigned(own, others);
      }
    }
    return (to - from) - (otherTo - otherFrom);
  }

  /// Copies `count` bytes from `from` on into `target` at `index`.
  public void copyRange(int from, int count, byte[] target, int index) {
    Objects.checkFromIndexSize(from, count, length);
    System.arraycopy(array, offset + from, target, index, count);
  }

  /// Compares at most the first `length` bytes of each sequence, in the order of [#compareTo].
  public int comparePrefix(Bytes other, int length) {
    return Arrays.compareUnsigned(
        array,
        offset,
        offset + Math.min(length, this.length),
        other.array,
        other.offset,
        other.offset + Math.min(length, other.length));
  }

  /// The former name of [#memoryWith].
  ///
  /// @deprecated use [#memoryWith]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public long heldWith(Bytes other) {
    return memoryWith(other);
  }

  /// The former name of [#comparePrefix].
  ///
  /// @deprecated use [#comparePrefix]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public int compareBeginning(Bytes other, int length) {
    return comparePrefix(other, length);
  }

  /// The former name of [#commonPrefixLength].
  ///
  /// @deprecated use [#commonPrefixLength]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public int commonBeginning(Bytes other) {
    return commonPrefixLength(other);
  }

  /// The number of bytes at the beginning that this sequence and another have in common.
  public int commonPrefixLength(Bytes other) {
    int mismatch =
        Arrays.mismatch(
            array, offset, offset + length, other.array, other.offset, other.offset + other.length);
    return mismatch < 0 ? length : mismatch;
  }

  /// The big-endian number in the eight bytes from `from` on, padded with zeros after the end.
  /// Compared as unsigned numbers, words are in the order of the sequences or equal.
  public long word(int from) {
    return from < length ? wordOf(array, offset + from, length - from) : 0;
  }

  /// The first word of `count` bytes, of which there is at least one. Fewer than eight are loaded
  /// together with the bytes before them, because a loop's end is hard to predict.
  private static long wordOf(byte[] array, int from, int count) {
    int missing = Math.max(0, Long.BYTES - count);
    if (from >= missing) {
      return (long) LONG.get(array, from - missing) << (Byte.SIZE * missing);
    }
    long word = 0;
    for (int i = 0; i < count; i++) {
      word |= (array[from + i] & 0xffL) << (56 - 8 * i);
    }
    return word;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that
        && length == that.length
        && Arrays.equals(
            array, offset, offset + length, that.array, that.offset, that.offset + that.length);
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = offset; i < offset + length; i++) {
      hash = 31 * hash + array[i];
    }
    return hash;
  }

  /// The content as text if it is printable ASCII, otherwise in hexadecimal; truncated after 32
  /// bytes.
  @Override
  public String toString() {
    int shown = Math.min(length, 32);
    boolean printable = true;
    for (int i = 0; i < shown; i++) {
      printable &= array[offset + i] >= 0x20 && array[offset + i] < 0x7f;
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < shown; i++) {
      if (printable) {
        text.append((char) array[offset + i]);
      } else {
        text.append(Character.forDigit((array[offset + i] >> 4) & 0xf, 16));
        text.append(Character.forDigit(array[offset + i] & 0xf, 16));
      }
    }
    return shown == length
        ? text.toString()
        : text.append("...(").append(length).append(" bytes)").toString();
  }
}
