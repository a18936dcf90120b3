package io.quorate.server.port.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpContent;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.ClientHeadroom;
import io.quorate.memory.Account;
import java.util.Optional;

/// What has arrived of the current request's body and was not handled yet. Its memory counts as
/// that of the connection.
final class RequestBody {
  private static final int SHORT_BYTES = 64 << 10;

  private final Account memory;
  private final ByteBuf content = Unpooled.buffer(0);
  private JsonObjects objects = new JsonObjects();

  /// Memory of the current request and its response.
  private Account reservation;

  RequestBody(Account memory) {
    this.memory = memory;
    this.reservation = memory.part();
  }

  Account reservation() {
    return reservation;
  }

  /// Ends the request, and begins the next one.
  void restart() {
    reservation.close();
    reservation = memory.part();
    objects = new JsonObjects();
  }

  /// Drops what has arrived of a request that is refused.
  void drop() {
    content.clear().capacity(0);
    restart();
  }

  int length() {
    return content.readableBytes();
  }

  /// Whether there is memory for more bytes. A full buffer doubles its size. Short bodies are
  /// always accepted, so that one client's large answers do not keep others from using JSON.
  boolean hasRoomFor(int bytes) {
    return bytes <= content.writableBytes()
        || length() + bytes <= SHORT_BYTES
        || ClientHeadroom.hasRoomFor(memory, Math.max(content.capacity(), bytes));
  }

  void append(HttpContent part) {
    int before = content.capacity();
    content.writeBytes(part.content());
    reservation.add(content.capacity() - before);
  }

  /// Takes everything; nothing if the body is empty.
  Optional<Bytes> takeRest() {
    return length() == 0 ? Optional.empty() : Optional.of(takeAll());
  }

  Bytes takeAll() {
    return take(length());
  }

  /// Whether a JSON object has arrived completely.
  boolean hasObject() {
    return objects.complete(content) > 0;
  }

  /// Takes the JSON objects that have arrived completely, while others follow.
  Bytes takeObjects() {
    int before = content.capacity();
    Bytes complete = take(objects.complete(content));
    objects.remove();
    reservation.add(content.capacity() - before);
    return complete;
  }

  private Bytes take(int length) {
    byte[] taken = new byte[length];
    content.readBytes(taken).discardReadBytes();
    if (!content.isReadable()) {
      content.capacity(0);
    }
    return Bytes.wrap(taken);
  }
}
