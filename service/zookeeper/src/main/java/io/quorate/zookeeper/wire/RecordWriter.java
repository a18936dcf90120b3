package io.quorate.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import java.util.List;
import java.util.Optional;

/// Writes frames with records in ZooKeeper's encoding, jute.
public final class RecordWriter {
  private static final int NULL = -1;

  private final ByteBuf out;
  private int frame;

  public RecordWriter(ByteBuf out) {
    this.out = out;
  }

  /// Begins a frame. Its length is not known yet.
  public RecordWriter begin() {
    frame = out.writerIndex();
    out.writeInt(0);
    return this;
  }

  /// Ends the frame, and returns the length of its content.
  public int end() {
    int length = out.writerIndex() - frame - Integer.BYTES;
    out.setInt(frame, length);
    return length;
  }

  public RecordWriter int32(int value) {
    out.writeInt(value);
    return this;
  }

  public RecordWriter int64(long value) {
    out.writeLong(value);
    return this;
  }

  public RecordWriter bool(boolean value) {
    out.writeBoolean(value);
    return this;
  }

  public RecordWriter buffer(Optional<Bytes> bytes) {
    return bytes.map(this::buffer).orElseGet(() -> int32(NULL));
  }

  public RecordWriter buffer(Bytes bytes) {
    return int32(bytes.length()).raw(bytes);
  }

  /// Writes bytes without their length, such as whole frames.
  public RecordWriter raw(Bytes bytes) {
    out.writeBytes(bytes.asBuffer());
    return this;
  }

  public RecordWriter string(String text) {
    return buffer(Bytes.utf8(text));
  }

  public RecordWriter strings(List<String> texts) {
    int32(texts.size());
    texts.forEach(this::string);
    return this;
  }

  public RecordWriter acl(List<Acl> acl) {
    int32(acl.size());
    acl.forEach(each -> int32(each.permissions()).string(each.scheme()).string(each.id()));
    return this;
  }

  public RecordWriter stat(NodeStat stat) {
    return int64(stat.createdZxid())
        .int64(stat.modifiedZxid())
        .int64(stat.createdTime())
        .int64(stat.modifiedTime())
        .int32(stat.version())
        .int32(stat.childrenVersion())
        .int32(stat.aclVersion())
        .int64(stat.ephemeralOwner())
        .int32(stat.dataLength())
        .int32(stat.childCount())
        .int64(stat.childrenZxid());
  }
}
