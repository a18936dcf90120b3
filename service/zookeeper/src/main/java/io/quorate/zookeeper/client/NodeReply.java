package io.quorate.zookeeper.client;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.TreeError;
import io.quorate.zookeeper.wire.MalformedRecordException;
import io.quorate.zookeeper.wire.RecordReader;

/// The answer to a request, or an event of a watch.
///
/// @param number of the request
/// @param zxid of the state that it shows
/// @param error 0 if there is none; then the record follows
public record NodeReply(int number, long zxid, int error, RecordReader record) {
  /// The number of all events.
  public static final int EVENT = -1;

  /// The number of all pings, which are answered at once.
  public static final int PING = -2;

  /// The number of requests that authenticate the client.
  public static final int AUTH = -4;

  public static NodeReply read(Bytes frame) throws MalformedRecordException {
    RecordReader in = new RecordReader(frame);
    return new NodeReply(in.int32(), in.int64(), in.int32(), in);
  }

  public boolean is(TreeError expected) {
    return error == expected.code();
  }
}
