package io.quorate.zookeeper.wire;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the fields of a record in ZooKeeper's encoding, jute. What follows the last field is
/// ignored, since later releases add fields at the end.
public final class RecordReader {
  private static final int NULL = -1;

  /// Reads one element of a vector.
  interface Element<T> {
    T read() throws MalformedRecordException;
  }

  private final Decoder<MalformedRecordException> in;

  public RecordReader(Bytes record) {
    this.in = Decoder.of(record, MalformedRecordException::new);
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
    return buffer().map(Bytes::toUtf8).orElse("");
  }

  public List<String> strings() throws MalformedRecordException {
    return vector(this::string);
  }

  public List<Acl> acl() throws MalformedRecordException {
    return vector(() -> new Acl(int32(), string(), string()));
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
      elements.add(element.read()); // fails at the end of the frame, before much is allocated
    }
    return elements;
  }
}
