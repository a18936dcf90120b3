package io.quorate.server.service.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.kv.watch.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [WatchResponse] whose events are already encoded, because many watchers receive the same ones.
///
/// @param head the response without its events, encoded
/// @param events each one encoded as a response that contains only this event. Concatenated
///   messages are one message with the fields of all
/// @param length of everything
/// @param revision that of the header
/// @param eventCount also counts the events in the head of a forwarded message
/// @param watcher the one that this member has created, so that the position shares its keys
@SuppressWarnings("ArrayRecordComponent") // never compared
record WatchMessage(
    byte[] head,
    List<byte[]> events,
    int length,
    Kind kind,
    long id,
    long revision,
    int eventCount,
    @Nullable WatchRequest watcher) {
  /// Values of `compact_revision` that mark the messages for a [WatchPosition].
  static final long POSITION_MARK = -2;

  static final long STALE_MARK = -3;

  /// What a message means for the position of its stream.
  enum Kind {
    CREATED,
    REFUSED,
    ENDED,
    /// The watcher has all events up to the revision. There may be none.
    EVENTS,
    FRAGMENT,
    /// All watchers have everything up to the revision. Not for the client.
    POSITION,
    /// The next new watcher belongs to another history, and ends at once. Not for the client.
    STALE
  }

  static final Marshaller<WatchMessage> MARSHALLER =
      new Marshaller<>() {
        @Override
        public InputStream stream(WatchMessage message) {
          return new Encoded(message);
        }

        @Override
        public WatchMessage parse(InputStream in) {
          try {
            return ofEncoded(in.readAllBytes());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  /// A response without events.
  static WatchMessage of(WatchResponse response) {
    return of(response.toByteArray(), response, 0);
  }

  private static WatchMessage of(byte[] encoded, WatchResponse head, int eventCount) {
    return new WatchMessage(
        encoded,
        List.of(),
        encoded.length,
        kindOf(head),
        head.getWatchId(),
        head.getHeader().getRevision(),
        eventCount,
        null);
  }

  /// A forwarded message stays encoded, and its events are only counted. They follow all other
  /// fields.
  private static WatchMessage ofEncoded(byte[] encoded) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    int headLength = 0;
    int eventCount = 0;
    for (int tag = in.readTag(); tag != 0 && in.skipField(tag); tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER) {
        eventCount++;
      } else {
        headLength = in.getTotalBytesRead();
      }
    }
    return of(encoded, WatchResponse.parser().parseFrom(encoded, 0, headLength), eventCount);
  }

  private static Kind kindOf(WatchResponse head) {
    if (head.getCreated()) {
      return head.getCanceled() ? Kind.REFUSED : Kind.CREATED;
    } else if (head.getCanceled()) {
      return Kind.ENDED;
    } else if (head.getCompactRevision() != 0) {
      return head.getCompactRevision() == POSITION_MARK ? Kind.POSITION : Kind.STALE;
    }
    return head.getFragment() ? Kind.FRAGMENT : Kind.EVENTS;
  }

  static WatchMessage ofEvents(
      byte[] head, List<byte[]> events, long id, long revision, boolean isFragment) {
    int length = head.length;
    for (byte[] event : events) {
      length += event.length;
    }
    return new WatchMessage(
        head,
        events,
        length,
        isFragment ? Kind.FRAGMENT : Kind.EVENTS,
        id,
        revision,
        events.size(),
        null);
  }

  WatchMessage withWatcher(WatchRequest created) {
    return new WatchMessage(head, events, length, kind, id, revision, eventCount, created);
  }

  void writeTo(OutputStream out) throws IOException {
    out.write(head);
    for (byte[] event : events) {
      out.write(event);
    }
  }

  WatchResponse decoded() {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    try {
      response.mergeFrom(head);
      for (byte[] event : events) {
        response.mergeFrom(event);
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("this server has encoded it", e);
    }
    return response.build();
  }

  /// gRPC asks for the length first, and then drains everything at once.
  private static final class Encoded extends InputStream implements Drainable, KnownLength {
    private final WatchMessage message;

    Encoded(WatchMessage message) {
      this.message = message;
    }

    @Override
    public int available() {
      return message.length();
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      message.writeTo(target);
      return message.length();
    }

    @Override
    public int read() {
      throw new UnsupportedOperationException("drained as a whole");
    }

    @Override
    public int read(byte[] target, int from, int length) {
      return read();
    }
  }
}
