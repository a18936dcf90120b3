package io.quorate.grpc.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// A client that is connected to an [Http2Session] in memory. It notes the frames that it receives,
/// and what the session tells its listeners, as lines of text.
final class SessionClient implements AutoCloseable {
  static final int STREAMS_MAX = 3;
  static final int HEADER_BYTES_MAX = 40_000;

  interface Frame {
    ChannelFuture write(Http2FrameWriter writer, ChannelHandlerContext to, ChannelPromise sent);
  }

  final EmbeddedChannel channel = new EmbeddedChannel();
  final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(true, 1 << 20);
  final Http2Session session;

  /// Whether the client does not read from its socket.
  boolean isDeaf;

  /// Whether the listeners of streams leave data unread.
  boolean holdsData;

  Consumer<RequestHeaders> onRequest = _ -> {};

  private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
  private final EmbeddedChannel sender = new EmbeddedChannel(new ChannelOutboundHandlerAdapter());
  private final Http2FrameWriter writer = new DefaultHttp2FrameWriter((_, _) -> false, true);
  private final DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader(decoder);
  private final Map<Integer, Stream> streams = new HashMap<>();
  private final List<String> frames = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private boolean isFlushDue;

  /// Has sent nothing yet.
  SessionClient() {
    Server server = new Server();
    channel.freezeTime();
    channel.config().setAllocator(memory);
    channel.pipeline().addLast(new Socket(), server);
    session =
        new Http2Session(channel.pipeline().lastContext(), STREAMS_MAX, HEADER_BYTES_MAX, server);
  }

  /// Has exchanged the settings.
  static SessionClient connected() {
    SessionClient client = new SessionClient();
    client.channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
    client.settings(new Http2Settings());
    return client;
  }

  static Http2Headers headers(String... namesAndValues) {
    Http2Headers headers = new DefaultHttp2Headers(false);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.add(namesAndValues[i], namesAndValues[i + 1]);
    }
    return headers;
  }

  // ---- what the client sends

  /// The frames arrive together.
  void send(Frame... all) {
    ByteBuf bytes = Unpooled.buffer();
    for (Frame frame : all) {
      var _ = frame.write(writer, sender.pipeline().firstContext(), sender.newPromise());
      sender.flush();
      drain(sender, bytes);
    }
    channel.writeInbound(bytes);
  }

  static Frame request(int id, Http2Headers headers, boolean isLast) {
    return (writer, to, sent) -> writer.writeHeaders(to, id, headers, 0, isLast, sent);
  }

  static Frame request(int id, boolean isLast) {
    return request(id, post("/a"), isLast);
  }

  /// The headers of a request, with further ones.
  static Http2Headers post(String path, String... namesAndValues) {
    Http2Headers headers = headers(":method", "POST", ":scheme", "http", ":path", path);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.add(namesAndValues[i], namesAndValues[i + 1]);
    }
    return headers;
  }

  static Frame data(int id, int length, boolean isLast) {
    return (writer, to, sent) ->
        writer.writeData(to, id, Unpooled.wrappedBuffer(new byte[length]), 0, isLast, sent);
  }

  static Frame window(int id, int bytes) {
    return (writer, to, sent) -> writer.writeWindowUpdate(to, id, bytes, sent);
  }

  static Frame cancel(int id) {
    return (writer, to, sent) -> writer.writeRstStream(to, id, Http2Error.CANCEL.code(), sent);
  }

  static Frame ping(long data) {
    return (writer, to, sent) -> writer.writePing(to, false, data, sent);
  }

  /// Returns when they were acknowledged. Frames that follow remain for [#frames].
  void settings(Http2Settings settings) {
    send((writer, to, sent) -> writer.writeSettings(to, settings, sent));
    receive();
    assertThat(frames).contains("acknowledged");
    frames.subList(0, frames.indexOf("acknowledged") + 1).clear();
  }

  /// Begins a stream, and returns the server's side of it.
  Stream open(int id, boolean isLast) {
    send(request(id, isLast));
    events.clear();
    return streams.get(id);
  }

  /// Data for an answer, which the server must release.
  ByteBuf bytes(String text) {
    return memory.directBuffer(text.length()).writeBytes(text.getBytes(US_ASCII));
  }

  ByteBuf bytes(int length) {
    return bytes("x".repeat(length));
  }

  // ---- what has happened since the last call

  List<String> frames() {
    receive();
    return take(frames);
  }

  List<String> events() {
    receive();
    return take(events);
  }

  private static List<String> take(List<String> lines) {
    List<String> taken = List.copyOf(lines);
    lines.clear();
    return taken;
  }

  /// The session is flushed only if it has asked for that.
  private void receive() {
    channel.flush();
    while (isFlushDue) {
      isFlushDue = false;
      session.flush();
      channel.runPendingTasks();
    }
    ByteBuf bytes = Unpooled.buffer();
    drain(channel, bytes);
    try {
      reader.readFrame(sender.pipeline().firstContext(), bytes, new Received());
    } catch (Http2Exception e) {
      throw new AssertionError("the server has sent an invalid frame", e);
    }
  }

  private static void drain(EmbeddedChannel source, ByteBuf target) {
    for (ByteBuf next = source.readOutbound(); next != null; next = source.readOutbound()) {
      target.writeBytes(next);
      next.release();
    }
  }

  @Override
  public void close() {
    channel.finishAndReleaseAll();
    assertThat(memory.metric().usedDirectMemory()).as("bytes that were not released").isZero();
  }

  private final class Received extends Http2FrameAdapter {
    @Override
    public void onHeadersRead(
        ChannelHandlerContext from, int id, Http2Headers headers, int padding, boolean isLast) {
      StringJoiner line = new StringJoiner(" ").add("headers " + id);
      headers.forEach(field -> line.add(field.getKey() + "=" + field.getValue()));
      frames.add(line + (isLast ? " end" : ""));
    }

    /// Shows short data, and the length of others.
    @Override
    public int onDataRead(
        ChannelHandlerContext from, int id, ByteBuf data, int padding, boolean isLast) {
      int length = data.readableBytes();
      String content = length < 10 ? "'" + data.toString(US_ASCII) + "'" : "" + length;
      frames.add("data " + id + " " + content + (isLast ? " end" : ""));
      return 0;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext from, int id, long error) {
      frames.add("reset " + id + " " + Http2Error.valueOf(error));
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext from, int id, int bytes) {
      frames.add("window " + id + " " + bytes);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext from, Http2Settings settings) {
      frames.add(
          "settings window=%d streams=%d headers=%d"
              .formatted(
                  settings.initialWindowSize(),
                  settings.maxConcurrentStreams(),
                  settings.maxHeaderListSize()));
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext from) {
      frames.add("acknowledged");
    }

    @Override
    public void onPingRead(ChannelHandlerContext from, long data) {
      frames.add("ping " + data);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext from, long data) {
      frames.add("pong " + data);
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext from, int last, long error, ByteBuf reason) {
      frames.add("goaway " + last + " " + Http2Error.valueOf(error));
    }
  }

  private final class Socket extends ChannelOutboundHandlerAdapter {
    @Override
    public void flush(ChannelHandlerContext context) {
      if (!isDeaf) {
        context.flush();
      }
    }
  }

  private final class Server extends ByteToMessageDecoder implements Http2Session.Listener {
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      session.read(in);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (channel.isWritable()) {
        session.resume();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      session.closed();
      super.channelInactive(context);
    }

    @Override
    public void onRequest(Stream stream, RequestHeaders headers) {
      events.add("request " + stream.id);
      streams.put(stream.id, stream);
      stream.listen(new Call(stream.id));
      onRequest.accept(headers);
    }

    @Override
    public void onPing() {
      events.add("ping");
    }

    @Override
    public void onPingAnswered(long data) {
      events.add("pong " + data);
    }

    @Override
    public void flushSoon() {
      isFlushDue = true;
    }
  }

  private final class Call implements Stream.Listener {
    private final int id;

    Call(int id) {
      this.id = id;
    }

    @Override
    public int onData(ByteBuf data, boolean isLast) {
      events.add("data " + id + " " + data.readableBytes() + (isLast ? " end" : ""));
      return holdsData ? 0 : data.readableBytes();
    }

    @Override
    public void onSent(int bytes) {
      events.add("sent " + id + " " + bytes);
    }

    @Override
    public void onAnswered() {
      events.add("answered " + id);
    }

    @Override
    public void onClosed() {
      events.add("closed " + id);
    }
  }
}
