package io.quorate.kv.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import java.util.function.Function;

/// How etcd stores one version of a key: in its database, in its backups, and in what HashKV
/// covers.
///
/// The key of a record consists of the revision and the sub-revision, eight bytes each, with `_`
/// between them; that of a deletion ends with a `t`. So records are in the order of changes. The
/// value is a protobuf message. That of a deletion only has the key.
public final class EtcdRecord {
  private static final int REVISION_BYTES = 2 * Long.BYTES + 1;
  private static final int SEPARATOR = '_';
  private static final int TOMBSTONE = 't';

  private static final int KEY = 1;
  private static final int CREATE_REVISION = 2;
  private static final int MOD_REVISION = 3;
  private static final int VERSION = 4;
  private static final int VALUE = 5;
  private static final int LEASE = 6;

  // How a field of a message is encoded.
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int BYTES = 2;
  private static final int FIXED32 = 5;

  private EtcdRecord() {}

  /// Writes the key of a record.
  ///
  /// @param sub the place of this change among those of its revision, from 0
  public static void writeKey(KeyValue kv, long sub, Encoder out) {
    new Revision(kv.modRevision(), sub, kv.isDeletion()).writeTo(out);
  }

  /// Writes the value of a record.
  public static void writeValue(KeyValue kv, Encoder out) {
    write(KEY, kv.key(), out);
    if (!kv.isDeletion()) {
      write(CREATE_REVISION, kv.createRevision(), out);
      write(MOD_REVISION, kv.modRevision(), out);
      write(VERSION, kv.version(), out);
      write(VALUE, kv.value(), out);
      write(LEASE, kv.lease(), out);
    }
  }

  private static void write(int field, Bytes bytes, Encoder out) {
    if (!bytes.isEmpty()) {
      out.u8(field << 3 | BYTES).bytes(bytes);
    }
  }

  private static void write(int field, long number, Encoder out) {
    if (number != 0) {
      out.u8(field << 3 | VARINT).varint(number);
    }
  }

  /// The key of a record.
  public record Revision(long main, long sub, boolean isDeletion) {
    public void writeTo(Encoder out) {
      out.u64(main).u8(SEPARATOR).u64(sub);
      if (isDeletion) {
        out.u8(TOMBSTONE);
      }
    }

    /// @param malformed creates the exception for bytes that are no such key
    public static <E extends Exception> Revision read(Bytes key, Function<String, E> malformed)
        throws E {
      Decoder<E> in = Decoder.of(key, malformed);
      boolean hasMark = key.length() == REVISION_BYTES + 1;
      if (key.length() != REVISION_BYTES && !hasMark) {
        throw malformed.apply("a revision has %d bytes".formatted(key.length()));
      }
      long main = in.u64();
      int separator = in.u8();
      Revision read = new Revision(main, in.u64(), hasMark && in.u8() == TOMBSTONE);
      if (separator != SEPARATOR || main < 0 || read.sub < 0 || hasMark != read.isDeletion) {
        throw malformed.apply("%s is no revision".formatted(key));
      }
      return read;
    }
  }

  /// Reads the value of a record. Key and value share its array.
  ///
  /// @param malformed creates the exception for bytes that are no such message
  public static <E extends Exception> KeyValue read(
      Revision revision, Bytes message, Function<String, E> malformed) throws E {
    Decoder<E> in = Decoder.of(message, malformed);
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long createRevision = 0;
    long version = 0;
    long lease = 0;
    while (!in.atEnd()) {
      long tag = in.varint();
      switch ((int) tag) {
        case KEY << 3 | BYTES -> key = in.bytes();
        case CREATE_REVISION << 3 | VARINT -> createRevision = in.varint();
        case VERSION << 3 | VARINT -> version = in.varint();
        case VALUE << 3 | BYTES -> value = in.bytes();
        case LEASE << 3 | VARINT -> lease = in.varint();
        default -> skip((int) tag & 7, in);
      }
    }
    if (revision.isDeletion()) {
      return KeyValue.deletion(key, revision.main());
    }
    return new KeyValue(key, value, createRevision, revision.main(), version, lease);
  }

  private static <E extends Exception> void skip(int type, Decoder<E> in) throws E {
    switch (type) {
      case VARINT -> in.varint();
      case FIXED64 -> in.u64();
      case BYTES -> in.bytes();
      case FIXED32 -> in.u32();
      default -> throw in.malformed("a field has the unknown type " + type);
    }
  }
}
