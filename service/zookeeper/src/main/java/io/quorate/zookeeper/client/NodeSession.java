package io.quorate.zookeeper.client;

import io.quorate.bytes.Bytes;
import io.quorate.zookeeper.wire.MalformedRecordException;
import io.quorate.zookeeper.wire.RecordReader;
import io.quorate.zookeeper.wire.RecordWriter;
import java.time.Duration;
import java.util.Optional;

/// A session: what the first frame of a connection asks for, and what the server grants.
///
/// @param id 0 for a new one
/// @param timeout how long it lives without a request
public record NodeSession(long id, Bytes password, Duration timeout) {
  private static final int PROTOCOL = 0;
  private static final Bytes NO_PASSWORD = Bytes.wrap(new byte[16]);

  public static NodeSession ofNew(Duration timeout) {
    return new NodeSession(0, NO_PASSWORD, timeout);
  }

  /// Asks a server for this session.
  ///
  /// @param seenZxid the last one that the client has seen
  public void request(long seenZxid, RecordWriter out) {
    out.begin()
        .int32(PROTOCOL)
        .int64(seenZxid)
        .int32(Math.toIntExact(timeout.toMillis()))
        .int64(id)
        .buffer(password)
        .bool(false); // no read-only server
    var _ = out.end();
  }

  /// Reads what the server has granted; empty if the session has ended.
  public static Optional<NodeSession> read(Bytes frame) throws MalformedRecordException {
    RecordReader in = new RecordReader(frame);
    var _ = in.int32(); // the version of the protocol
    int millis = in.int32();
    return millis <= 0
        ? Optional.empty()
        : Optional.of(
            new NodeSession(
                in.int64(), in.buffer().orElse(Bytes.EMPTY), Duration.ofMillis(millis)));
  }
}
