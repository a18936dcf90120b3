package io.quorate.bytes;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Reads what an [Encoder] wrote, from memory or from a stream.
///
/// Lengths and counts are compared with the bytes that are left before anything is allocated, so
/// malformed input never causes a huge allocation. Used by one thread.
///
/// @param <E> the exception for malformed input
@API(status = STABLE)
public final class Decoder<E extends Exception> {
  /// Reads up to `length` bytes; fewer if there are no more.
  @FunctionalInterface
  private interface Source<E extends Exception> {
    Bytes read(int length) throws E;
  }

  private final Function<String, E> error;

  /// Null if all bytes are in memory.
  private final @Nullable Source<E> source;

  private final Iterator<Bytes> payloads;

  /// All bytes in memory, or those last read from the source.
  private Bytes bytes;

  private int position;

  /// Null unless the input is read in parts.
  private @Nullable IntFunction<Bytes> parts;

  /// Of an input in parts: the position after [#bytes], and the number of bytes from there on.
  private int partEnd;

  private int unread;

  private Decoder(
      Bytes bytes,
      Iterator<Bytes> payloads,
      @Nullable Source<E> source,
      Function<String, E> error) {
    this.bytes = bytes;
    this.payloads = payloads;
    this.source = source;
    this.error = error;
  }

  /// @param error creates the exception for malformed input from its message
  public static <E extends Exception> Decoder<E> of(Bytes bytes, Function<String, E> error) {
    return new Decoder<>(bytes, Collections.emptyIterator(), null, error);
  }

  /// As [#of(Bytes, Function)], for a parcel with its payloads.
  @API(status = INTERNAL)
  public static <E extends Exception> Decoder<E> of(Parcel parcel, Function<String, E> error) {
    return new Decoder<>(parcel.head(), parcel.payloads().iterator(), null, error);
  }

  /// Reads from a stream, and never more of it than is asked for: what follows is left to others.
  /// The length of a stream is not known, so [#atEnd] and the methods that need it fail.
  public static Decoder<IOException> of(InputStream in) {
    return new Decoder<>(
        Bytes.EMPTY,
        Collections.emptyIterator(),
        length -> Bytes.wrap(in.readNBytes(length)),
        IOException::new);
  }

  /// Reads an input of which only a part at a time is in memory.
  ///
  /// @param parts returns at least one byte from a position on
  @API(status = INTERNAL)
  public static <E extends Exception> Decoder<E> ofParts(
      int length, IntFunction<Bytes> parts, Function<String, E> error) {
    Decoder<E> decoder = of(Bytes.EMPTY, error);
    decoder.parts = parts;
    decoder.unread = length;
    return decoder;
  }

  /// The position in an input of [#ofParts].
  @API(status = INTERNAL)
  public int offset() {
    return partEnd - (bytes.length() - position);
  }

  /// Moves past some bytes. Parts that have only such bytes are not read.
  @API(status = INTERNAL)
  public void skip(int length) throws E {
    int buffered = Math.min(count(length, 1), bytes.length() - position);
    position += buffered;
    partEnd += length - buffered;
    unread -= length - buffered;
  }

  /// The exception for malformed input at this place.
  public E malformed(String what) {
    return error.apply("%s at byte %d of %d".formatted(what, position, bytes.length()));
  }

  // ---- values

  public int u8() throws E {
    int at = advance(1);
    return bytes.at(at) & 0xff;
  }

  /// Reads one byte, which must be 0 or 1.
  public boolean flag() throws E {
    int value = u8();
    if (value > 1) {
      throw malformed("a flag of %d".formatted(value));
    }
    return value == 1;
  }

  public int u16() throws E {
    return (u8() << 8) | u8();
  }

  public int u32() throws E {
    int at = advance(Integer.BYTES);
    return bytes.intAt(at);
  }

  public long u64() throws E {
    int at = advance(Long.BYTES);
    return bytes.word(at);
  }

  /// See [Encoder#varint].
  public long varint() throws E {
    if (position < bytes.length() && bytes.at(position) >= 0) {
      return bytes.at(position++); // most numbers are small
    }
    long number = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int next = u8();
      if (shift == 63 && next > 1) {
        throw malformed("number beyond 64 bits");
      }
      number |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return number;
      }
    }
    throw malformed("number beyond 64 bits");
  }

  /// Reads a `u32` that says how many elements follow.
  ///
  /// @param minBytes what each element takes at least
  public int count(int minBytes) throws E {
    return count(u32(), minBytes);
  }

  /// Reads a varint that says how many elements, or bytes, follow.
  public int varintCount() throws E {
    return count(varint(), 1);
  }

  private int count(long count, int minBytes) throws E {
    if (count < 0 || count > remaining() / minBytes) {
      throw malformed("a length or count of %d".formatted(count));
    }
    return (int) count;
  }

  /// Reads bytes after their length; see [Encoder#bytes]. In memory they share the array.
  public Bytes bytes() throws E {
    return raw(varintCount());
  }

  /// Reads `length` bytes. In memory they share the array.
  public Bytes raw(int length) throws E {
    if (length < 0) {
      throw malformed("a length of %d".formatted(length));
    }
    int at = advance(length);
    return bytes.slice(at, length);
  }

  /// See [Encoder#text].
  public String text() throws E {
    Bytes encoded = raw(u16());
    StringBuilder text = new StringBuilder(encoded.length());
    int at = 0;
    while (at < encoded.length()) {
      int first = encoded.at(at++) & 0xff;
      if (first < 0x80) {
        text.append((char) first);
        continue;
      }
      int following = first >> 5 == 0b110 ? 1 : 2;
      if ((following == 2 && first >> 4 != 0b1110) || at + following > encoded.length()) {
        throw malformed("a text that is not UTF-8");
      }
      int character = first & (following == 1 ? 0x1f : 0x0f);
      for (int i = 0; i < following; i++) {
        int next = encoded.at(at++);
        if ((next & 0xc0) != 0x80) {
          throw malformed("a text that is not UTF-8");
        }
        character = (character << 6) | (next & 0x3f);
      }
      text.append((char) character);
    }
    return text.toString();
  }

  /// Returns the parcel's next payload.
  @API(status = INTERNAL)
  public Bytes payload() throws E {
    if (!payloads.hasNext()) {
      throw malformed("a payload is missing");
    }
    return payloads.next();
  }

  // ---- the end

  public boolean atEnd() {
    return remaining() == 0;
  }

  /// Reads all that is left.
  public Bytes rest() {
    readParts(remaining());
    Bytes rest = bytes.slice(position, remaining());
    position = bytes.length();
    return rest;
  }

  /// @throws E if bytes or payloads are left
  public void expectEnd() throws E {
    if (!atEnd() || payloads.hasNext()) {
      throw malformed("%d bytes too many".formatted(remaining()));
    }
  }

  private int remaining() {
    if (source != null) {
      throw new IllegalStateException("the length of a stream is not known");
    }
    return bytes.length() - position + unread;
  }

  /// Moves past the next `length` bytes and returns where they begin. This may replace [#bytes].
  private int advance(int length) throws E {
    if (bytes.length() - position < length) {
      read(length);
    }
    int start = position;
    position += length;
    return start;
  }

  /// A stream is read in the pieces that are asked for, so nothing of the last one is left.
  private void read(int length) throws E {
    if (source != null) {
      bytes = source.read(length);
      position = 0;
    }
    readParts(length);
    if (bytes.length() - position < length) {
      throw malformed("ends too early");
    }
  }

  private void readParts(int length) {
    while (parts != null && unread > 0 && bytes.length() - position < length) {
      Bytes left = bytes.slice(position, bytes.length() - position);
      Bytes next = parts.apply(partEnd);
      partEnd += next.length();
      unread -= next.length();
      bytes =
          left.isEmpty()
              ? next
              : Encoder.ofLength(left.length() + next.length()).raw(left).raw(next).toBytes();
      position = 0;
    }
  }
}
