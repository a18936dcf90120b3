package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.MalformedSnapshotException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Writes all keys of a tree to pages, and reads them again.
///
/// ```
/// page    = keys in order
/// key     = length that it shares with the key before it in the page, rest of the key,
///           number of older versions, version, create revision, version number, lease,
///           older versions, the newest first
/// version = revision, length of key and value * 4 + (2 if the sub is not 0) + (1 for a deletion),
///           [sub]
/// ```
///
/// All numbers are varints. The revision of an older version is the difference to the next one.
public final class KeyPages {
  private static final int PAGE_BYTES = 64 << 10;

  /// A key with its versions.
  ///
  /// @param older revision and place of each older version, the oldest first
  @SuppressWarnings("ArrayRecordComponent") // entries are not compared
  record Entry(
      Bytes key,
      long[] older,
      long revision,
      long place,
      long createRevision,
      long version,
      long lease) {}

  private KeyPages() {}

  public static Iterator<Bytes> encode(KeyTreeView keys) {
    return new Iterator<>() {
      private final Encoder out = new Encoder();
      private @Nullable Bytes next = Bytes.EMPTY;

      @Override
      public boolean hasNext() {
        return next != null;
      }

      @Override
      public Bytes next() {
        Bytes from = next;
        if (from == null) {
          throw new NoSuchElementException();
        }
        next = null;
        out.clear();
        Bytes[] last = {Bytes.EMPTY};
        keys.visit(
            from,
            Bytes.EMPTY,
            newest -> {
              Bytes key = newest.key();
              if (out.size() >= PAGE_BYTES) {
                next = key;
                return false;
              }
              encodeKey(out, last[0], key);
              newest.encodeAll(out);
              last[0] = key;
              return true;
            });
        return out.toBytes();
      }
    };
  }

  private static void encodeKey(Encoder out, Bytes before, Bytes key) {
    int shared = key.commonPrefixLength(before);
    out.varint(shared).bytes(key.slice(shared, key.length() - shared));
  }

  /// Writes a key from its number of older versions on.
  ///
  /// @param first the position of the oldest version to write
  static void encodeVersions(Encoder out, Leaf leaf, int at, int first) {
    int age = leaf.age(at);
    out.varint(age - (long) first);
    encode(out, leaf.revision(at), leaf.place(at));
    boolean isLiving = leaf.isLiving(at);
    out.varint(isLiving ? leaf.createRevision(at) : 0)
        .varint(isLiving ? leaf.version(at) : 0)
        .varint(isLiving ? leaf.lease(at) : 0);
    leaf.encodeOlder(at, first, out);
  }

  static void encode(Encoder out, long revision, long place) {
    int sub = Leaf.sub(place);
    out.varint(revision)
        .varint(
            (long) Leaf.length(place) << 2 | (sub > 0 ? 2 : 0) | (Leaf.isDeletion(place) ? 1 : 0));
    if (sub > 0) {
      out.varint(sub);
    }
  }

  /// Adds the keys of a page to a tree that has only smaller ones.
  ///
  /// @throws MalformedSnapshotException if they are malformed or not in order
  public static void read(Bytes page, KeyTree keys) throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> in = Decoder.of(page, MalformedSnapshotException::new);
    Bytes last = Bytes.EMPTY;
    while (!in.atEnd()) {
      Entry entry = decode(in, last);
      last = entry.key;
      if (!keys.append(entry)) {
        throw in.malformed("key %s is not in order".formatted(last));
      }
    }
  }

  private static Bytes decodeKey(Decoder<MalformedSnapshotException> in, Bytes before)
      throws MalformedSnapshotException {
    long sharedLength = in.varint();
    Bytes rest = in.bytes();
    if (sharedLength < 0 || sharedLength > before.length()) {
      throw in.malformed("a key that shares %d bytes".formatted(sharedLength));
    }
    int shared = (int) sharedLength;
    byte[] key = new byte[shared + rest.length()];
    before.copyRange(0, shared, key, 0);
    rest.copyRange(0, rest.length(), key, shared);
    return Bytes.wrap(key);
  }

  private static Entry decode(Decoder<MalformedSnapshotException> in, Bytes before)
      throws MalformedSnapshotException {
    return decodeVersions(in, decodeKey(in, before));
  }

  static Entry decodeVersions(Decoder<MalformedSnapshotException> in, Bytes key)
      throws MalformedSnapshotException {
    int age = in.varintCount();
    long revision = in.varint();
    long place = place(in);
    long createRevision = in.varint();
    long version = in.varint();
    long lease = in.varint();
    long[] older = new long[2 * age];
    long next = revision;
    for (int i = 2 * age - 2; i >= 0; i -= 2) {
      next -= in.varint();
      older[i] = next;
      older[i + 1] = place(in);
    }
    return new Entry(key, older, revision, place, createRevision, version, lease);
  }

  static long place(Decoder<MalformedSnapshotException> in) throws MalformedSnapshotException {
    long flags = in.varint();
    long length = flags >>> 2;
    long sub = (flags & 2) == 0 ? 0 : in.varint();
    if (sub < 0 || sub > Integer.MAX_VALUE || length > Integer.MAX_VALUE) {
      throw in.malformed("a version %d of length %d".formatted(sub, length));
    }
    return Leaf.place((int) sub, (int) length, (flags & 1) != 0);
  }
}
