package io.quorate.zookeeper.wire;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/// Reads the fields of a record in ZooKeeper's encoding, jute. What follows the last field is
/// ignored, since later releases add fields at the end.
public final class RecordReader {
  private static final int NULL = -1;

  /// The memory of a string without its characters, or of another small object in a list.
  private static final int OBJECT_BYTES = 48;

  /// Each invalid byte of UTF-8 becomes a character of two bytes, and three in a command.
  private static final long WIDE_TEXT_COPIES = 4;

  /// Memory is claimed in steps of this size, so most records claim none.
  private static final int STEP_BYTES = 16 << 10;

  /// The server has no memory for the objects of a record.
  public static final class NoMemoryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoMemoryException() {
      super(null, null, false, false);
    }
  }

  /// Reads one element of a vector.
  interface Element<T> {
    T read() throws MalformedRecordException;
  }

  private final Decoder<MalformedRecordException> in;
  private final LongPredicate claim;
  private long memory;
  private long claimed;

  /// Reads a record that is trusted, or short.
  public RecordReader(Bytes record) {
    this(record, _ -> true);
  }

  /// @param claim is asked for more memory while the objects of the record are created. If it
  ///   refuses, the reader throws [NoMemoryException]
  public RecordReader(Bytes record, LongPredicate claim) {
    this.in = Decoder.of(record, MalformedRecordException::new);
    this.claim = claim;
    this.memory = record.length();
  }

  /// About the memory of what was read: the length of the record, and that of its objects.
  public long memory() {
    return memory;
  }

  /// Counts small objects that are created for the record.
  void countObjects(int count) {
    count((long) count * OBJECT_BYTES);
  }

  private void count(long bytes) {
    memory += bytes;
    if (memory - claimed >= STEP_BYTES) {
      if (!claim.test(memory - claimed)) {
        throw new NoMemoryException();
      }
      claimed = memory;
    }
  }

  public int int32() throws MalformedRecordException {
    return in.u32();
  }

  public long int64() throws MalformedRecordException {
    return in.u64();
  }

  boolean bool() throws MalformedRecordException {
    return in.u8() != 0;
  }

  boolean atEnd() {
    return in.atEnd();
  }

  /// Empty for null, which differs from no bytes.
  public Optional<Bytes> buffer() throws MalformedRecordException {
    int length = in.u32();
    return length == NULL ? Optional.empty() : Optional.of(in.raw(length));
  }

  /// The empty text for null.
  public String string() throws MalformedRecordException {
    Bytes encoded = buffer().orElse(Bytes.EMPTY);
    count(OBJECT_BYTES + (isAscii(encoded) ? 0 : WIDE_TEXT_COPIES * encoded.length()));
    return encoded.toUtf8();
  }

  private static boolean isAscii(Bytes text) {
    int all = 0;
    for (int i = 0; i < text.length(); i++) {
      all |= text.at(i);
    }
    return all >= 0;
  }

  public List<String> strings() throws MalformedRecordException {
    return vector(this::string);
  }

  public List<Acl> acl() throws MalformedRecordException {
    return vector(() -> {
      countObjects(1);
      return new Acl(int32(), string(), string());
    });
  }

  public NodeStat stat() throws MalformedRecordException {
    return new NodeStat(
        int64(), int64(), int64(), int64(), int32(), int32(), int32(), int64(), int32(), int32(),
        int64());
  }

  /// The empty list for null.
  private <T> List<T> vector(Element<T> element) throws MalformedRecordException {
    int count = in.u32();
    if (count == NULL) {
      return List.of();
    }
    if (count < 0) {
      throw in.malformed("a vector of %d elements".formatted(count));
    }
    List<T> elements = new ArrayList<>();
    for (int left = count; left > 0; left--) {
      elements.add(element.read());
    }
    return Collections.unmodifiableList(elements);
  }
}
