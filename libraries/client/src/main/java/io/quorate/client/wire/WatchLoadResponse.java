package io.quorate.client.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor.Marshaller;
import io.quorate.api.etcd.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// What a load must know of a [WatchResponse]. To parse every event takes more time than a server
/// needs to send it, and would hide differences between servers.
///
/// @param encoded the whole response
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WatchLoadResponse(long watchId, int events, byte[] encoded) {
  public static final Marshaller<WatchLoadResponse> MARSHALLER =
      new Marshaller<>() {
        @Override
        public InputStream stream(WatchLoadResponse response) {
          return new ByteArrayInputStream(response.encoded);
        }

        @Override
        public WatchLoadResponse parse(InputStream in) {
          try {
            return of(in.readNBytes(in.available()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private static WatchLoadResponse of(byte[] encoded) throws IOException {
    CodedInputStream fields = CodedInputStream.newInstance(encoded);
    long watchId = 0;
    int events = 0;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      int field = WireFormat.getTagFieldNumber(tag);
      if (field == WatchResponse.WATCH_ID_FIELD_NUMBER) {
        watchId = fields.readInt64();
      } else {
        events += field == WatchResponse.EVENTS_FIELD_NUMBER ? 1 : 0;
        fields.skipField(tag);
      }
    }
    return new WatchLoadResponse(watchId, events, encoded);
  }

  public WatchResponse whole() {
    try {
      return WatchResponse.parseFrom(encoded);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
