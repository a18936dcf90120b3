package io.quorate.grpc.http2;

import static io.netty.handler.codec.http.HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_WINDOW_SIZE;
import static io.netty.handler.codec.http2.Http2Error.FLOW_CONTROL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Exception.connectionError;
import static io.netty.handler.codec.http2.Http2Exception.streamError;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Exception.HeaderListSizeException;
import io.netty.handler.codec.http2.Http2Exception.StreamException;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection with HTTP/2: finds the [Stream] of each frame, and applies the rules for
/// connections.
///
/// Before the server closes a connection, it names the last stream that it has begun (GOAWAY,
/// §6.8). Clients repeat the requests of later ones, which would execute a put twice. So no later
/// one is ever begun.
///
/// Used only by the connection's event loop.
public final class Http2Session {
  private static final Logger LOG = LoggerFactory.getLogger(Http2Session.class);

  /// A client that does not even take the reason for the end has no more time than this.
  private static final long FORCED_END_SECONDS = 10;

  private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();
  private static final int TYPE_OFFSET = 3;
  private static final int FLAGS_OFFSET = 4;

  /// The reason for an orderly end, as gRPC's servers word it.
  private static final String REQUESTED = "app_requested";

  private static final Http2Headers TOO_LONG =
      ReadOnlyHttp2Headers.serverHeaders(false, REQUEST_HEADER_FIELDS_TOO_LARGE.codeAsText());

  /// The protocol that uses the connection.
  public interface Listener {
    /// A request begins.
    ///
    /// @param headers can be read only during the call
    void onRequest(Stream stream, RequestHeaders headers);

    /// The client has sent a ping, which is answered already.
    void onPing();

    void onPingAnswered(long data);

    /// Has [Http2Session#flush] called after the present work of the event loop.
    void flushSoon();
  }

  private final ChannelHandlerContext context;
  private final int streamsMax;
  private final Listener listener;
  private final RequestHeaders headers = new RequestHeaders();
  private final DefaultHttp2FrameReader reader;
  private final Frames frames = new Frames();
  private final FrameWriter writer;
  private final FrameLimits limits;
  private final Streams streams;

  private boolean hasPreface;

  /// The highest id of a stream that was begun or refused.
  private int lastStream;

  /// The highest id that the client has left out.
  private int lastSkipped;

  /// What has arrived of headers that are not complete.
  private int unfinishedHeaderBytes;

  /// Whether [#lastStream] is final.
  private boolean isFinishing;

  /// Whether nothing more is read or written.
  private boolean hasEnded;

  private @Nullable ScheduledFuture<?> forcedEnd;

  /// Sends the server's settings.
  ///
  /// @param streamsMax how many may be open at a time
  /// @param headerBytesMax limit for the headers of a request
  public Http2Session(
      ChannelHandlerContext context, int streamsMax, int headerBytesMax, Listener listener) {
    this.context = context;
    this.streamsMax = streamsMax;
    this.listener = listener;
    this.reader = new DefaultHttp2FrameReader(headers.decoder(headerBytesMax));
    this.writer = new FrameWriter(context, listener::flushSoon);
    this.limits = new FrameLimits(writer);
    this.streams = new Streams(writer, listener::flushSoon, this::closeIfFinished);
    writer.settings(
        new Http2Settings()
            .initialWindowSize(Streams.WINDOW_BYTES)
            .maxConcurrentStreams(streamsMax)
            .maxHeaderListSize(headerBytesMax));
    writer.windowUpdate(0, Streams.WINDOW_BYTES - DEFAULT_WINDOW_SIZE);
  }

  public boolean hasStreams() {
    return streams.count() > 0;
  }

  public boolean hasPreface() {
    return hasPreface;
  }

  /// The length of the headers that wait for their rest.
  public int unfinishedHeaderBytes() {
    return unfinishedHeaderBytes;
  }

  /// How many complete answers wait to be sent.
  public int unsentAnswers() {
    return streams.ending;
  }

  /// How many frames with data were written.
  public long dataFrames() {
    return writer.dataFrames();
  }

  /// How many frames with any part of an answer were written.
  public long answerFrames() {
    return writer.headerFrames() + writer.dataFrames();
  }

  // ---- reading

  /// Handles the frames that have arrived completely.
  public void read(ByteBuf in) {
    try {
      while (!hasEnded && readPreface(in) && readFrame(in)) {}
    } catch (Http2Exception e) {
      fail(e);
    }
    if (hasEnded) {
      in.skipBytes(in.readableBytes());
    }
  }

  /// A client begins with a fixed text, and then its settings (§3.4).
  private boolean readPreface(ByteBuf in) throws Http2Exception {
    int length = PREFACE.readableBytes();
    if (hasPreface) {
      return true;
    }
    boolean begins =
        ByteBufUtil.equals(in, in.readerIndex(), PREFACE, 0, Math.min(length, in.readableBytes()));
    if (begins && in.readableBytes() < length + Http2CodecUtil.FRAME_HEADER_LENGTH) {
      return false;
    }
    if (!begins
        || in.skipBytes(length).getByte(in.readerIndex() + TYPE_OFFSET) != Http2FrameTypes.SETTINGS
        || (in.getByte(in.readerIndex() + FLAGS_OFFSET) & Http2Flags.ACK) != 0) {
      throw connectionError(PROTOCOL_ERROR, "the connection does not begin as one of HTTP/2");
    }
    hasPreface = true;
    return true;
  }

  /// Returns false if no frame has arrived completely.
  private boolean readFrame(ByteBuf in) throws Http2Exception {
    if (in.readableBytes() < Http2CodecUtil.FRAME_HEADER_LENGTH) {
      return false;
    }
    int length = in.getUnsignedMedium(in.readerIndex());
    if (length > FrameWriter.FRAME_BYTES_MAX) {
      throw connectionError(Http2Error.FRAME_SIZE_ERROR, "a frame of %d bytes is too long", length);
    }
    if (in.readableBytes() < Http2CodecUtil.FRAME_HEADER_LENGTH + length) {
      return false;
    }
    byte type = in.getByte(in.readerIndex() + TYPE_OFFSET);
    boolean continues =
        (type == Http2FrameTypes.HEADERS
                || type == Http2FrameTypes.CONTINUATION
                || type == Http2FrameTypes.PUSH_PROMISE)
            && (in.getByte(in.readerIndex() + FLAGS_OFFSET) & Http2Flags.END_HEADERS) == 0;
    unfinishedHeaderBytes = continues ? unfinishedHeaderBytes + length : 0;
    try {
      reader.readFrame(context, in.readSlice(Http2CodecUtil.FRAME_HEADER_LENGTH + length), frames);
    } catch (StreamException e) {
      refuse(e);
    }
    return true;
  }

  /// Ends a stream because of a mistake of the client (§5.4.2).
  private void refuse(StreamException mistake) throws Http2Exception {
    LOG.debug("refused a stream of {}", context.channel().remoteAddress(), mistake);
    if (!hasEnded) {
      writer.reset(mistake.streamId(), mistake.error());
      close(streams.get(mistake.streamId()));
      limits.countReset();
      limits.countAnswer();
    }
  }

  private static void close(@Nullable Stream stream) {
    if (stream != null) {
      stream.close();
    }
  }

  private void begin(int id, boolean isLast) throws Http2Exception {
    if (id % 2 == 0) {
      throw connectionError(PROTOCOL_ERROR, "the id %d of a client's stream is even", id);
    }
    lastSkipped = id > lastStream + 2 ? id - 2 : lastSkipped;
    lastStream = id;
    StreamException mistake = headers.mistake();
    if (mistake instanceof HeaderListSizeException) {
      writer.headers(id, TOO_LONG, true);
    }
    if (mistake != null) {
      throw mistake;
    }
    long length = headers.contentLength();
    if (!headers.isComplete() || length < -1 || (isLast && length > 0)) {
      throw streamError(id, PROTOCOL_ERROR, "the request is malformed");
    }
    if (streams.count() >= streamsMax) {
      throw streamError(id, Http2Error.REFUSED_STREAM, "too many streams are open");
    }
    Stream stream = streams.add(id);
    stream.announcedBytes = length;
    try {
      listener.onRequest(stream, headers);
    } catch (RuntimeException e) {
      throw streamError(id, Http2Error.INTERNAL_ERROR, e, "cannot begin: %s", e.getMessage());
    }
    if (!stream.isWritable()) {
      limits.countAnswer(); // it was refused, so no call counts its memory
    }
    if (isLast) {
      stream.receive(Unpooled.EMPTY_BUFFER, 0, true);
    }
  }

  /// Further headers of a request are its trailers (§8.1), which nobody needs.
  private void receiveTrailers(int id, boolean isLast) throws Http2Exception {
    Stream stream = find(id);
    if (stream == null && writer.hasResetRecently(id)) {
      return;
    }
    if (stream == null) {
      throw connectionError(
          id <= lastSkipped ? PROTOCOL_ERROR : Http2Error.STREAM_CLOSED, "stream %d is closed", id);
    }
    if (stream.hasReceivedAll()) {
      throw streamError(id, Http2Error.STREAM_CLOSED, "the request has ended");
    }
    if (!isLast || headers.mistake() != null || headers.hasPseudoHeaders()) {
      throw streamError(id, PROTOCOL_ERROR, "invalid trailers");
    }
    stream.receive(Unpooled.EMPTY_BUFFER, 0, true);
  }

  /// Whether the client has begun the stream before it knew that the connection ends.
  private boolean isIgnored(int id) {
    return hasEnded || (isFinishing && id > lastStream);
  }

  /// Returns null if the stream is closed or ignored. That is no mistake of the client, whose
  /// frames may have been on their way when the server closed the stream (§5.1).
  private @Nullable Stream find(int id) throws Http2Exception {
    Stream stream = streams.get(id);
    if (stream == null && (id > lastStream || id % 2 == 0) && !isIgnored(id)) {
      throw connectionError(PROTOCOL_ERROR, "stream %d has not begun", id);
    }
    return stream;
  }

  private final class Frames extends Http2FrameAdapter {
    @Override
    public void onHeadersRead(
        ChannelHandlerContext sender, int id, Http2Headers none, int padding, boolean isLast)
        throws Http2Exception {
      try {
        if (isIgnored(id)) {
          return;
        }
        if (id > lastStream) {
          begin(id, isLast);
        } else {
          receiveTrailers(id, isLast);
        }
      } finally {
        headers.clear();
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext sender,
        int id,
        Http2Headers none,
        int dependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean isLast)
        throws Http2Exception {
      onHeadersRead(sender, id, none, padding, isLast);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext sender, int id, ByteBuf data, int padding, boolean isLast)
        throws Http2Exception {
      if (!hasEnded) {
        streams.received(data.readableBytes() + padding);
      }
      Stream stream = find(id);
      if (stream != null) {
        stream.receive(data, padding, isLast);
      } else if (!isIgnored(id) && !writer.hasResetRecently(id)) {
        writer.reset(id, Http2Error.STREAM_CLOSED);
        limits.countAnswer();
      }
      return 0;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext sender, int id, long error)
        throws Http2Exception {
      Stream stream = find(id);
      if (stream != null) {
        stream.close();
        if (!stream.hasHeaders()) {
          limits.countReset();
        }
      }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext sender, int id, int bytes)
        throws Http2Exception {
      if (id == 0) {
        streams.extendSendWindow(bytes);
        return;
      }
      Stream stream = find(id);
      if (stream != null && !stream.extendSendWindow(bytes)) {
        throw streamError(id, FLOW_CONTROL_ERROR, "the window is too large");
      }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext sender, Http2Settings settings)
        throws Http2Exception {
      if (hasEnded) {
        return;
      }
      Integer window = settings.initialWindowSize();
      if (window != null) {
        streams.changeFirstWindow(window);
      }
      writer.acknowledge(settings);
      limits.countAnswer();
    }

    @Override
    public void onPingRead(ChannelHandlerContext sender, long data) throws Http2Exception {
      if (!hasEnded) {
        writer.ping(data, true);
        limits.countAnswer();
        listener.onPing();
      }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext sender, long data) {
      listener.onPingAnswered(data);
    }

    @Override
    public void onPushPromiseRead(
        ChannelHandlerContext sender, int id, int promised, Http2Headers none, int padding)
        throws Http2Exception {
      throw connectionError(PROTOCOL_ERROR, "a client cannot push");
    }
  }

  // ---- writing

  public void ping(long data) {
    if (!hasEnded) {
      writer.ping(data, false);
    }
  }

  /// The connection can take more than before.
  public void resume() {
    streams.resume();
  }

  /// Sends what was written, and what has waited for its turn.
  public void flush() {
    streams.writeWaiting();
    writer.flush();
  }

  // ---- the end

  /// Tells the client to begin no more streams. Those that it begins before it knows are served.
  public void announceEnd() {
    if (!isFinishing) {
      writer.goAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, REQUESTED);
    }
  }

  /// Begins no more streams, and closes the connection after the last one.
  public void finish() {
    if (!isFinishing) {
      isFinishing = true;
      writer.goAway(lastStream, Http2Error.NO_ERROR, REQUESTED);
      closeIfFinished();
    }
  }

  private void closeIfFinished() {
    if (isFinishing && !hasEnded && !hasStreams()) {
      hasEnded = true;
      closeWhenSent();
    }
  }

  /// Cancels all streams and closes the connection.
  public void cancel() {
    finish();
    streams.all().forEach(Stream::cancel);
  }

  /// Closes the connection because the client has broken its rules (§5.4.1), or because of a
  /// failure.
  public void fail(Http2Exception reason) {
    if (hasEnded) {
      return;
    }
    if (reason.error() == Http2Error.ENHANCE_YOUR_CALM) {
      LOG.info(
          "closed the connection of client {}, which floods the server: {}",
          context.channel().remoteAddress(),
          reason.getMessage());
    } else {
      LOG.debug("the connection of {} has failed", context.channel().remoteAddress(), reason);
    }
    endStreams();
    writer.goAway(lastStream, reason.error(), String.valueOf(reason.getMessage()));
    closeWhenSent();
  }

  private void endStreams() {
    isFinishing = true;
    hasEnded = true;
    streams.all().forEach(Stream::close);
  }

  private void closeWhenSent() {
    Runnable close =
        () -> {
          var _ = context.close();
        };
    writer.whenSent(close);
    forcedEnd = context.executor().schedule(close, FORCED_END_SECONDS, TimeUnit.SECONDS);
  }

  /// The connection is closed.
  public void closed() {
    endStreams();
    if (forcedEnd != null) {
      forcedEnd.cancel(false);
    }
    writer.close();
    reader.close();
  }
}
