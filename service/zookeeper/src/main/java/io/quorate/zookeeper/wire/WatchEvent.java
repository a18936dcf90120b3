package io.quorate.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.bytes.Bytes;

/// What a client learns of a change.
///
/// @param zxid of the change, or [#UNKNOWN_ZXID]
public record WatchEvent(Change change, String path, long zxid) {
  /// In events that a client has missed on an earlier connection.
  public static final long UNKNOWN_ZXID = -1;

  /// Stands for a request's number.
  private static final int XID = -1;

  /// The client is connected.
  private static final int STATE = 3;

  /// What has happened, with ZooKeeper's numbers.
  public enum Change {
    CREATED(1),
    DELETED(2),
    DATA(3),
    CHILDREN(4);

    private final int code;

    Change(int code) {
      this.code = code;
    }
  }

  /// The frame for clients, the same for all of them.
  public Bytes encode() {
    ByteBuf frame = Unpooled.buffer();
    RecordWriter out = new RecordWriter(frame).begin();
    out.int32(XID).int64(zxid).int32(0);
    out.int32(change.code).int32(STATE).string(path);
    out.end();
    return Bytes.wrap(frame.array(), 0, frame.readableBytes());
  }
}
