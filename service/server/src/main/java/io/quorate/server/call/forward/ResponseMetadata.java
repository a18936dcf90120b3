package io.quorate.server.call.forward;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.runtime.Staleness;
import io.quorate.server.call.CallHead;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.keyspace.request.SessionToken;

/// Collects the headers and trailers of a forwarded call at the replica, until the next response
/// takes them along. Thread-safe.
final class ResponseMetadata {
  private static final int STALENESS = 0;
  private static final int GROUP = 1;
  private static final int HISTORY = 2;
  private static final int SESSION = 3;
  private static final int STREAM_GROUP = 4;
  private static final int STREAM_HISTORY = 5;

  private Encoder entries = new Encoder();

  synchronized void staleness(Staleness staleness) {
    entries.u8(STALENESS).u64(staleness.lagEntries());
    Wire.writeDuration(staleness.leaderHeard(), entries);
    Wire.writeDuration(staleness.confirmed(), entries);
  }

  synchronized void group(long group) {
    entries.u8(GROUP).u64(group);
  }

  synchronized void history(long history) {
    entries.u8(HISTORY).u64(history);
  }

  synchronized void session(SessionToken next) {
    Wire.writeText(next.text(), entries.u8(SESSION));
  }

  synchronized void streamGroup(long group) {
    entries.u8(STREAM_GROUP).u64(group);
  }

  synchronized void streamHistory(long history) {
    entries.u8(STREAM_HISTORY).u64(history);
  }

  /// The entries since the last call.
  synchronized Bytes take() {
    if (entries.size() == 0) {
      return Bytes.EMPTY;
    }
    Bytes taken = entries.toBytes();
    entries = new Encoder();
    return taken;
  }

  /// Passes entries to the client's call, at the forwarding member.
  static void apply(Bytes entries, CallHead call) {
    Decoder<IllegalArgumentException> in = Wire.decoder(entries);
    ReadOptions read = call.read();
    while (!in.atEnd()) {
      switch (in.u8()) {
        case STALENESS ->
            read.staleness()
                .accept(new Staleness(in.u64(), Wire.readDuration(in), Wire.readDuration(in)));
        case GROUP -> read.group().accept(in.u64());
        case HISTORY -> read.history().orElseThrow().accept(in.u64());
        case SESSION -> Wire.readSessionToken(in).ifPresent(read.session().orElseThrow().next());
        case STREAM_GROUP -> call.stream().serving().accept(in.u64());
        case STREAM_HISTORY -> call.stream().servingHistory().accept(in.u64());
        default -> throw in.malformed("unknown metadata");
      }
    }
  }
}
