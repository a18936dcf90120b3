package io.quorate.server.port.http;

import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.quorate.grpc.LongAnswer;
import io.quorate.grpc.LongAnswerSender;
import io.quorate.memory.Account;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sends each part of a [LongAnswer] as a chunk of HTTP. A failure before the first part is an
/// error response; a later one closes the connection before the last chunk.
///
/// Used only by the connection's event loop.
final class ChunkedAnswer implements LongAnswerSender.Transport {
  private final ChannelHandlerContext context;
  private final Responder responder;
  private final ClientTimeout timeout;
  private final Account memory;
  private final LongAnswerSender sender;
  private @Nullable ResponseStream stream;

  /// @param memory the account of the request
  ChunkedAnswer(
      LongAnswer answer,
      ChannelHandlerContext context,
      Responder responder,
      ClientTimeout timeout,
      Account memory) {
    this.context = context;
    this.responder = responder;
    this.timeout = timeout;
    this.memory = memory;
    this.sender = new LongAnswerSender(answer, this, context.executor());
    memory.add(answer.memory());
  }

  void start() {
    sender.start();
  }

  /// The head of the response is written by a task of the event loop, so the chunks are, too.
  @Override
  public void write(ByteBuffer part) {
    if (stream == null) {
      stream = responder.stream(() -> {}, sender::close);
    }
    context.executor().execute(() -> writeChunk(part));
  }

  private void writeChunk(ByteBuffer part) {
    int length = part.remaining();
    timeout.start(context);
    context
        .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part)))
        .addListener(written -> {
          timeout.cancel();
          if (written.isSuccess()) {
            sender.sent(length);
          } else {
            sender.close();
            var _ = context.close();
          }
        });
  }

  @Override
  public void charge(long bytes) {
    memory.add(bytes);
  }

  @Override
  public void end() {
    Objects.requireNonNull(stream).end();
  }

  @Override
  public void fail(Status status) {
    if (stream == null) {
      JsonGateway.fail(status, responder);
    } else {
      var _ = context.close();
    }
  }
}
