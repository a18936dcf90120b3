package io.quorate.server.service.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.Event.EventType;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Encodes an event as a response that contains nothing else; see [WatchMessage].
///
/// Clients that lag need an event again. This takes a fifth of the time that the generated classes
/// need. As they do, it leaves out fields that are 0 or empty.
final class EventMessage {
  private final ByteBuffer out;

  private EventMessage(int length) {
    this.out = ByteBuffer.allocate(length);
  }

  static byte[] encode(KeyValue change, @Nullable KeyValue replaced) {
    long type = change.isDeletion() ? EventType.DELETE_VALUE : EventType.PUT_VALUE;
    int length =
        length(Event.TYPE_FIELD_NUMBER, type)
            + nested(Event.KV_FIELD_NUMBER, length(change))
            + (replaced == null ? 0 : nested(Event.PREV_KV_FIELD_NUMBER, length(replaced)));
    EventMessage message = new EventMessage(nested(WatchResponse.EVENTS_FIELD_NUMBER, length));
    message.begin(WatchResponse.EVENTS_FIELD_NUMBER, length);
    message.write(Event.TYPE_FIELD_NUMBER, type);
    message.write(Event.KV_FIELD_NUMBER, change);
    if (replaced != null) {
      message.write(Event.PREV_KV_FIELD_NUMBER, replaced);
    }
    return message.out.array();
  }

  /// Encodes the fields of a response that precede its events.
  ///
  /// @param header a response that contains only its header, encoded
  static byte[] head(byte[] header, long watchId, boolean isFragment) {
    long fragment = isFragment ? 1 : 0;
    EventMessage message =
        new EventMessage(
            header.length
                + length(WatchResponse.WATCH_ID_FIELD_NUMBER, watchId)
                + length(WatchResponse.FRAGMENT_FIELD_NUMBER, fragment));
    message.out.put(header);
    message.write(WatchResponse.WATCH_ID_FIELD_NUMBER, watchId);
    message.write(WatchResponse.FRAGMENT_FIELD_NUMBER, fragment);
    return message.out.array();
  }

  // ---- lengths

  private static int length(KeyValue kv) {
    return length(io.quorate.api.mvcc.KeyValue.KEY_FIELD_NUMBER, kv.key())
        + length(io.quorate.api.mvcc.KeyValue.CREATE_REVISION_FIELD_NUMBER, kv.createRevision())
        + length(io.quorate.api.mvcc.KeyValue.MOD_REVISION_FIELD_NUMBER, kv.modRevision())
        + length(io.quorate.api.mvcc.KeyValue.VERSION_FIELD_NUMBER, kv.version())
        + length(io.quorate.api.mvcc.KeyValue.VALUE_FIELD_NUMBER, kv.value())
        + length(io.quorate.api.mvcc.KeyValue.LEASE_FIELD_NUMBER, kv.lease());
  }

  private static int length(int field, long value) {
    return value == 0 ? 0 : CodedOutputStream.computeInt64Size(field, value);
  }

  private static int length(int field, Bytes value) {
    return value.isEmpty() ? 0 : nested(field, value.length());
  }

  private static int nested(int field, int length) {
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt32SizeNoTag(length)
        + length;
  }

  // ---- fields

  private void write(int field, KeyValue kv) {
    begin(field, length(kv));
    write(io.quorate.api.mvcc.KeyValue.KEY_FIELD_NUMBER, kv.key());
    write(io.quorate.api.mvcc.KeyValue.CREATE_REVISION_FIELD_NUMBER, kv.createRevision());
    write(io.quorate.api.mvcc.KeyValue.MOD_REVISION_FIELD_NUMBER, kv.modRevision());
    write(io.quorate.api.mvcc.KeyValue.VERSION_FIELD_NUMBER, kv.version());
    write(io.quorate.api.mvcc.KeyValue.VALUE_FIELD_NUMBER, kv.value());
    write(io.quorate.api.mvcc.KeyValue.LEASE_FIELD_NUMBER, kv.lease());
  }

  private void write(int field, long value) {
    if (value != 0) {
      varint((long) field << 3 | WireFormat.WIRETYPE_VARINT);
      varint(value);
    }
  }

  private void write(int field, Bytes value) {
    if (!value.isEmpty()) {
      begin(field, value.length());
      value.writeTo(out);
    }
  }

  private void begin(int field, int length) {
    varint((long) field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
    varint(length);
  }

  private void varint(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      out.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    out.put((byte) rest);
  }
}
