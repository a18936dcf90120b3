package io.quorate.server.service.etcd;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.watch.WatchRequest;
import java.util.ArrayList;
import java.util.List;

/// The watchers that a replica takes over from another one. Their client knows them already.
///
/// @param nextId the next id that the server chooses
/// @param receivedEvents how many events of the first watcher the client has received in fragments
///   whose last one is missing
record ResumedWatchers(long nextId, long receivedEvents, List<Entry> watchers) {
  /// @param request begins with the first revision that the client lacks
  record Entry(long id, WatchRequest request) {}

  Bytes encode() {
    Encoder out = new Encoder().varint(nextId).varint(receivedEvents);
    for (Entry each : watchers) {
      WatchRequest request = each.request;
      out.u64(each.id).bytes(request.key()).bytes(request.rangeEnd()).varint(request.from());
      out.flag(request.previous()).flag(request.puts()).flag(request.deletions());
      out.flag(request.progress()).flag(request.parts());
    }
    return out.toBytes();
  }

  static ResumedWatchers decode(Bytes encoded) {
    Decoder<IllegalArgumentException> in = Decoder.of(encoded, IllegalArgumentException::new);
    long nextId = in.varint();
    long receivedEvents = in.varint();
    List<Entry> watchers = new ArrayList<>();
    while (!in.atEnd()) {
      watchers.add(
          new Entry(
              in.u64(),
              new WatchRequest(
                  readKey(in),
                  readKey(in),
                  in.varint(),
                  in.flag(),
                  in.flag(),
                  in.flag(),
                  in.flag(),
                  in.flag())));
    }
    return new ResumedWatchers(nextId, receivedEvents, watchers);
  }

  /// A slice would keep the whole message in memory.
  private static Bytes readKey(Decoder<IllegalArgumentException> in) {
    return Bytes.wrap(in.bytes().toArray());
  }
}
