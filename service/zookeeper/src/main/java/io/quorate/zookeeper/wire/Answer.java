package io.quorate.zookeeper.wire;

import io.quorate.kv.tree.TreeError;
import java.util.List;

/// The answer to a request.
///
/// @param xid the number that the client has given to the request
/// @param zxid of the state that the answer shows
/// @param body left out if there is an error
/// @param size about how many bytes the body takes if it is long; otherwise 0
/// @param missed events that the client must get before it
public record Answer(
    int xid, long zxid, TreeError error, Body body, long size, List<WatchEvent> missed) {
  /// The zxid in answers that do not depend on a state.
  public static final long NO_ZXID = 0;

  /// Writes the record of an answer.
  @FunctionalInterface
  public interface Body {
    Body EMPTY = _ -> {};

    void writeTo(RecordWriter out);
  }

  public Answer {
    missed = List.copyOf(missed);
  }

  public Answer(int xid, long zxid, Body body) {
    this(xid, zxid, TreeError.OK, body, 0, List.of());
  }

  public Answer(int xid, long zxid, TreeError error) {
    this(xid, zxid, error, Body.EMPTY, 0, List.of());
  }

  /// This answer, with the given zxid if it has none.
  public Answer orAt(long lastZxid) {
    return zxid == NO_ZXID ? new Answer(xid, lastZxid, error, body, size, missed) : this;
  }

  /// Writes the frame, and returns its length.
  public int writeTo(RecordWriter out) {
    missed.forEach(event -> out.raw(event.encode()));
    out.begin().int32(xid).int64(zxid).int32(error.code());
    if (error == TreeError.OK) {
      body.writeTo(out);
    }
    return out.end();
  }
}
