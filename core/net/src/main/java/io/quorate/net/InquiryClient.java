package io.quorate.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.quorate.bytes.Bytes;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/// Asks a node for the description of its cluster. Used by processes that are not, or not yet,
/// members. See [PeerNetwork#answerInquiries].
public final class InquiryClient {
  private final NodeLoop loop;
  private final Tls tls;
  private final Duration timeout;
  private final Names names;

  /// Resolves host names.
  interface Names {
    InetAddress look(String host) throws UnknownHostException;
  }

  /// @param loop for the sockets
  /// @param tls for addresses with TLS
  /// @param timeout for one inquiry, including the resolution of the host name
  public InquiryClient(NodeLoop loop, Tls tls, Duration timeout) {
    this(loop, tls, timeout, InetAddress::getByName);
  }

  InquiryClient(NodeLoop loop, Tls tls, Duration timeout, Names names) {
    this.loop = loop;
    this.tls = tls;
    this.timeout = timeout;
    this.names = names;
  }

  /// Asks and waits for the answer; not on the loop.
  ///
  /// @param self the number of the node that asks, or 0 if it has none
  /// @return empty if the node has nothing to tell
  /// @throws IOException if there is no answer; the message says why
  public Bytes ask(long self, HostPort address) throws IOException {
    return exchange(new HandshakeMessage.Inquiry(self), address);
  }

  /// As [#ask], for a [JoinHandler]. A node of a release before 0.6 closes the connection.
  public Bytes requestJoin(Bytes request, HostPort address) throws IOException {
    return exchange(new HandshakeMessage.Join(request), address);
  }

  private Bytes exchange(HandshakeMessage question, HostPort address) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    CompletableFuture<Bytes> answer = new CompletableFuture<>();
    InetSocketAddress resolved = new InetSocketAddress(resolve(address), address.port());
    ChannelFuture connecting = connect(question, address, resolved, answer);
    if (connecting.isDone() && !connecting.isSuccess()) {
      // There may be no channel that could be closed: see PeerLink.
      throw new IOException(ConnectionContext.rootMessage(connecting.cause()), connecting.cause());
    }
    try {
      return await(answer, deadline - System.nanoTime());
    } finally {
      var unused = connecting.channel().close();
    }
  }

  /// Resolves on another thread, because the system's resolver may take much longer than the
  /// timeout.
  private InetAddress resolve(HostPort address) throws IOException {
    CompletableFuture<InetAddress> resolved = new CompletableFuture<>();
    try {
      ConnectionContext.startThread(
          "resolve-" + address.host(),
          () -> {
            try {
              resolved.complete(names.look(address.host()));
            } catch (UnknownHostException e) {
              resolved.completeExceptionally(e);
            }
          });
    } catch (OutOfMemoryError e) {
      throw new IOException("no thread is free to resolve " + address.host(), e);
    }
    return await(resolved, timeout.toNanos());
  }

  private <T> T await(CompletableFuture<T> result, long nanos) throws IOException {
    try {
      return result.get(nanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IOException(reason(e), e);
    } catch (TimeoutException e) {
      throw new IOException("no answer within %d ms".formatted(timeout.toMillis()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof ExecutionException || cause instanceof DecoderException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof SSLException
        ? TlsFailure.reason(cause)
        : SocketError.withoutSystemCall(String.valueOf(cause.getMessage()));
  }

  private ChannelFuture connect(
      HandshakeMessage question,
      HostPort address,
      InetSocketAddress resolved,
      CompletableFuture<Bytes> answer) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop.eventLoopGroup())
            .channel(loop.transport().channelType())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) throws SSLException {
                    if (address.tls()) {
                      ConnectionContext.protect(
                          channel,
                          tls.dialer().newHandler(channel.alloc(), address.host(), address.port()));
                    }
                    channel.pipeline().addLast("inquiry", new Asking(question, answer));
                  }
                });
    return bootstrap
        .connect(resolved)
        .addListener(done -> {
          if (!done.isSuccess()) {
            answer.completeExceptionally(done.cause());
          }
        });
  }

  private static final class Asking extends ByteToMessageDecoder {
    private final HandshakeMessage question;
    private final CompletableFuture<Bytes> answer;

    Asking(HandshakeMessage question, CompletableFuture<Bytes> answer) {
      this.question = question;
      this.answer = answer;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
      var unused = context.writeAndFlush(HandshakeCodec.encode(context.alloc(), question));
      super.channelActive(context);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws ProtocolViolation {
      Optional<HandshakeMessage> message = HandshakeCodec.decode(in, HandshakeCodec.ANSWER_MAX);
      if (message.isPresent()) {
        answer.complete(content(message.get()));
      }
    }

    private static Bytes content(HandshakeMessage message) throws ProtocolViolation {
      if (message instanceof HandshakeMessage.Answer answer) {
        return answer.content();
      }
      if (message instanceof HandshakeMessage.Refusal refusal) {
        throw new ProtocolViolation("refused", refusal.reason());
      }
      if (message instanceof HandshakeMessage.Foreign foreign) {
        throw new ProtocolViolation("other version", foreign.difference());
      }
      throw new ProtocolViolation("malformed handshake", "not an answer");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      answer.completeExceptionally(cause);
      var unused = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      super.channelInactive(context);
      answer.completeExceptionally(new IOException("the connection was closed"));
    }
  }
}
