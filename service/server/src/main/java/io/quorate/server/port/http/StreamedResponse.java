package io.quorate.server.port.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;

/// A response whose parts are sent as soon as they exist. Its length is not known, so each part is
/// a chunk of HTTP.
final class StreamedResponse implements ResponseStream {
  /// How much of a stream a client may leave unread before it counts as slow.
  private static final int UNSENT_BYTES = 1 << 20;

  private final ChannelHandlerContext context;
  private final ClientTimeout timeout;
  private final Runnable onReady;
  private final Runnable onClose;
  private final Runnable onReceived;
  private final Account unsent;

  /// @param onReady see [Responder#stream]
  /// @param onClose see [Responder#stream]
  /// @param onReceived called when the client has received everything
  StreamedResponse(
      ChannelHandlerContext context,
      Account memory,
      ClientTimeout timeout,
      Runnable onReady,
      Runnable onClose,
      Runnable onReceived) {
    this.context = context;
    this.unsent = memory.part();
    this.timeout = timeout;
    this.onReady = onReady;
    this.onClose = onClose;
    this.onReceived = onReceived;
  }

  /// The client has closed the connection.
  void closed() {
    onClose.run();
  }

  @Override
  public boolean isReady() {
    return unsent.bytes() < UNSENT_BYTES;
  }

  @Override
  public void send(Bytes part) {
    unsent.add(part.length());
    context.executor().execute(() -> write(part));
  }

  private void write(Bytes part) {
    if (!timeout.isActive()) {
      timeout.start(context);
    }
    context
        .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part.asBuffer())))
        .addListener(_ -> sent(part.length()));
  }

  private void sent(int length) {
    unsent.add(-length);
    long rest = unsent.bytes();
    timeout.cancel();
    if (rest > 0) {
      timeout.start(context);
    }
    if (rest < UNSENT_BYTES && rest + length >= UNSENT_BYTES) {
      onReady.run();
    }
  }

  @Override
  public void end() {
    context
        .executor()
        .execute(() ->
            context
                .writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
                .addListener(_ -> onReceived.run()));
  }
}
