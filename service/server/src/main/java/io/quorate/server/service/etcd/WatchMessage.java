package io.quorate.server.service.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.quorate.api.etcd.WatchResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;

/// A [WatchResponse] whose events are already encoded, because many watchers receive the same ones.
///
/// @param head the response without its events, encoded
/// @param events each one encoded as a response that contains only this event. Concatenated
///   messages are one message with the fields of all
/// @param length of everything
@SuppressWarnings("ArrayRecordComponent") // never compared
record WatchMessage(byte[] head, List<byte[]> events, int length) {
  static final Marshaller<WatchMessage> MARSHALLER =
      new Marshaller<>() {
        @Override
        public InputStream stream(WatchMessage message) {
          return new Encoded(message);
        }

        @Override
        public WatchMessage parse(InputStream in) {
          try {
            return of(in.readAllBytes(), List.of()); // a forwarded message stays encoded
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  static WatchMessage of(byte[] head, List<byte[]> events) {
    int length = head.length;
    for (byte[] event : events) {
      length += event.length;
    }
    return new WatchMessage(head, events, length);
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
