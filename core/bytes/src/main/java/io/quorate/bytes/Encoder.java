package io.quorate.bytes;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apiguardian.api.API;

/// Encodes numbers, texts and byte sequences one after the other; a [Decoder] reads them in the
/// same order. Commands, snapshots, log records and peer messages are all encoded with it. Numbers
/// of a fixed size are big-endian.
///
/// For example, a list of two members with their names:
///
/// ```java
/// encoder.u32(2).u64(1).text("one").u64(2).text("two");
/// ```
///
/// An encoder of [#ofLength] is used once. Others can be reused after [#toParcel], [#writeTo] or
/// [#clear]. Used by one thread.
@API(status = STABLE)
public final class Encoder {
  /// The size of the longest varint.
  public static final int MAX_VARINT_BYTES = 10;

  private static final int INITIAL_CAPACITY = 64;
  private static final int MAX_TEXT_BYTES = 0xffff;

  private final boolean hasExactLength;
  private byte[] array;
  private int position;
  private List<Bytes> payloads = List.of();
  private long payloadBytes;

  /// An encoder whose buffer grows.
  public Encoder() {
    this(INITIAL_CAPACITY, false);
  }

  private Encoder(int capacity, boolean hasExactLength) {
    this.array = new byte[capacity];
    this.hasExactLength = hasExactLength;
  }

  /// An encoder for exactly `length` bytes. [#toBytes] returns them without a copy and fails if
  /// there are fewer.
  public static Encoder ofLength(int length) {
    return new Encoder(length, true);
  }

  // ---- sizes

  /// The number of bytes that [#varint] writes for `number`.
  public static int varintSize(long number) {
    return (70 - Long.numberOfLeadingZeros(number | 1)) / 7;
  }

  /// The number of bytes that [#bytes] writes for `bytes`.
  public static int bytesSize(Bytes bytes) {
    return varintSize(bytes.length()) + bytes.length();
  }

  // ---- values

  public Encoder u8(int value) {
    reserve(1);
    array[position++] = (byte) value;
    return this;
  }

  /// Writes one byte, 1 or 0.
  public Encoder flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  public Encoder u16(int value) {
    return u8(value >> 8).u8(value);
  }

  public Encoder u32(int value) {
    reserve(Integer.BYTES);
    Bytes.INT.set(array, position, value);
    position += Integer.BYTES;
    return this;
  }

  public Encoder u64(long value) {
    reserve(Long.BYTES);
    Bytes.LONG.set(array, position, value);
    position += Long.BYTES;
    return this;
  }

  /// Writes `value` as an unsigned number with seven bits in each byte, the lowest first. All bytes
  /// but the last have their highest bit set.
  public Encoder varint(long value) {
    if (array.length - position < MAX_VARINT_BYTES) {
      reserve(varintSize(value));
    }
    int at = position;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      array[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    array[at] = (byte) rest;
    position = at + 1;
    return this;
  }

  /// Writes the length as a varint, and then the bytes.
  public Encoder bytes(Bytes bytes) {
    return varint(bytes.length()).raw(bytes);
  }

  /// Writes the bytes without their length.
  public Encoder raw(Bytes bytes) {
    reserve(bytes.length());
    bytes.copyTo(array, position);
    position += bytes.length();
    return this;
  }

  /// Writes the length in bytes as a `u16` and then the text in modified UTF-8, as
  /// [java.io.DataOutput#writeUTF] does.
  ///
  /// @throws IllegalArgumentException if the text takes more than 65,535 bytes
  public Encoder text(String text) {
    int start = position;
    u16(0);
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each != 0 && each < 0x80) {
        u8(each);
      } else if (each < 0x800) {
        u8(0xc0 | (each >> 6)).u8(0x80 | (each & 0x3f));
      } else {
        u8(0xe0 | (each >> 12)).u8(0x80 | ((each >> 6) & 0x3f)).u8(0x80 | (each & 0x3f));
      }
    }
    int length = position - start - Short.BYTES;
    if (length > MAX_TEXT_BYTES) {
      position = start;
      throw new IllegalArgumentException("a text of %d bytes is too long".formatted(length));
    }
    array[start] = (byte) (length >> 8);
    array[start + 1] = (byte) length;
    return this;
  }

  /// Adds a payload of the [Parcel]. It is referred to, not copied.
  @API(status = INTERNAL)
  public Encoder payload(Bytes payload) {
    if (payloads.isEmpty()) {
      payloads = new ArrayList<>();
    }
    payloads.add(payload);
    payloadBytes += payload.length();
    return this;
  }

  /// Overwrites four bytes that were written before, for example with a length that was not known.
  public void setU32(int offset, int value) {
    Bytes.INT.set(array, offset, value);
  }

  // ---- results

  /// The number of bytes written, payloads with their lengths and checksums included.
  public long size() {
    return position + payloadBytes + (long) Parcel.BYTES_PER_PAYLOAD * payloads.size();
  }

  /// Returns what was written, with the payloads, and clears the encoder.
  @API(status = INTERNAL)
  public Parcel toParcel() {
    Parcel parcel = new Parcel(Bytes.wrap(Arrays.copyOf(array, position)), payloads);
    clear();
    return parcel;
  }

  /// Returns what was written: without a copy after [#ofLength], and otherwise as a copy that uses
  /// no more memory than needed.
  ///
  /// @throws IllegalStateException if these are fewer bytes than announced to [#ofLength]
  public Bytes toBytes() {
    if (!hasExactLength) {
      return Bytes.wrap(Arrays.copyOf(array, position));
    }
    if (position < array.length) {
      throw new IllegalStateException("%d bytes too few".formatted(array.length - position));
    }
    return Bytes.wrap(array);
  }

  /// A view of what was written, valid until the encoder is used again. It has an array.
  public ByteBuffer asBuffer() {
    return ByteBuffer.wrap(array, 0, position);
  }

  /// Writes the content to a stream and clears the encoder, so that a large snapshot is written
  /// through a small buffer.
  public void writeTo(OutputStream out) throws IOException {
    out.write(array, 0, position);
    clear();
  }

  /// Discards what was written.
  public void clear() {
    position = 0;
    payloads = List.of();
    payloadBytes = 0;
  }

  private void reserve(int bytes) {
    if (array.length - position < bytes) {
      grow(bytes);
    }
  }

  private void grow(int bytes) {
    if (hasExactLength) {
      throw new IllegalStateException("more than the %d bytes announced".formatted(array.length));
    }
    int needed = Math.addExact(position, bytes);
    int doubled = (int) Math.min(Integer.MAX_VALUE - 8L, 2L * array.length);
    array = Arrays.copyOf(array, Math.max(needed, doubled));
  }
}
