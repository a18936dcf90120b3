package io.quorate.zookeeper.session;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.TreeError;
import io.quorate.memory.AbandonedRequest;
import io.quorate.memory.Account;
import io.quorate.server.call.activity.Requester;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.zookeeper.login.ClientIdentities;
import io.quorate.zookeeper.wire.Answer;
import io.quorate.zookeeper.wire.FrameDecoder;
import io.quorate.zookeeper.wire.Handshake;
import io.quorate.zookeeper.wire.MalformedRecordException;
import io.quorate.zookeeper.wire.Operation;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.RecordReader;
import io.quorate.zookeeper.wire.Request;
import io.quorate.zookeeper.wire.RequestReader;
import io.quorate.zookeeper.wire.TreeSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of one client. Executes its requests in order: all that have arrived together if
/// they are of the same kind, and the next ones when these are answered.
///
/// If it is not known whether a request was executed, the connection is closed, so that none after
/// it takes effect. The client then attaches a new connection to its session. Nothing that the old
/// one has sent can be executed after that.
///
/// Used on the connection's event loop, except for the methods that say otherwise.
public final class ClientConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /// The memory of a waiting request without its content.
  private static final long REQUEST_BYTES = 128;

  private final PortContext port;
  private final Channel channel;
  private final Account memory;

  /// The part of the memory for the request that is being read.
  private final Account parsing;

  /// The part for the answers that are prepared, until they are encoded.
  private final Account prepared;

  private final Outbox outbox;
  private final RequestQueue waiting = new RequestQueue();
  private final InetAddress host;
  private final String address;
  private final ClientIdentities identities;
  private final ConnectionCounters counters = new ConnectionCounters();
  private final long established;

  /// What has arrived behind the handshake, until that is answered.
  private final List<Object> early = new ArrayList<>();

  private volatile Optional<TreeSession> session = Optional.empty();
  private @Nullable TreeRequests requests;
  private @Nullable RecordedBatch executing;

  /// Counts the requests that are being executed if the connection ends before.
  private volatile AbandonedRequest abandoned;

  private long executingBytes;

  private boolean hasBegun;
  private boolean isClosing;
  private boolean isReading;

  private boolean isEnding;

  /// Whether the client has closed the connection, or only its sending side.
  private boolean hasInputEnded;

  private boolean awaitsStatusPage;

  /// Whether events that wait for the answer to a command will soon be sent without it.
  private boolean isSendingEvents;

  private @Nullable Future<?> stallTimeout;

  private volatile long heard;

  public ClientConnection(PortContext port, Channel channel, Account memory) {
    this.port = port;
    this.channel = channel;
    this.heard = port.scheduler().nanoTime();
    this.memory = memory;
    this.parsing = memory.part();
    this.prepared = memory.part();
    this.abandoned = new AbandonedRequest(memory);
    this.address =
        channel.remoteAddress() instanceof InetSocketAddress socket
            ? NetUtil.toSocketAddressString(socket)
            : "";
    this.outbox = new Outbox(channel, memory);
    this.host =
        channel.remoteAddress() instanceof InetSocketAddress remote
            ? remote.getAddress()
            : InetAddress.getLoopbackAddress();
    this.identities = new ClientIdentities(port.options().access(), host, memory, port.audit());
    this.established = port.scheduler().wallMillis();
  }

  // ---- for any thread

  EventLoop eventLoop() {
    return channel.eventLoop();
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  /// The requests that were being executed get no answers, and nothing holds them any more.
  void dropRequests() {
    abandoned.release();
  }

  /// What the client has proved about itself.
  List<Identity> identities() {
    return identities.all();
  }

  public InetAddress host() {
    return host;
  }

  /// Empty until the handshake is answered.
  public Optional<TreeSession> session() {
    return session;
  }

  public ConnectionCounters counters() {
    return counters;
  }

  /// The line of `stat`, or with `isFull` that of `cons`.
  public String describe(boolean isFull) {
    String figures =
        session
            .filter(_ -> isFull)
            .map(known -> counters.full(known, established))
            .orElseGet(counters::brief);
    return " %s[%d](%s)".formatted(this, channel.config().isAutoRead() ? 1 : 0, figures);
  }

  /// Notes that the server needs more or less memory for the client.
  public void addMemory(long bytes) {
    memory.add(bytes);
  }

  /// Charges an answer of the requests that are being executed, unless there is no room.
  boolean tryPrepare(long bytes) {
    return prepared.tryAdd(bytes);
  }

  /// Runs the action when the connection is closed, or now if it is. The action must be quick.
  void whenClosed(Runnable action) {
    channel.closeFuture().addListener(_ -> action.run());
  }

  /// Runs the action if the connection is still open when the event loop has polled its socket
  /// again, which it does before a newly scheduled task. After a pause of the server, [#isOpen]
  /// does not know yet that the client has given up.
  void unlessAbandoned(Runnable action) {
    Runnable checked =
        () -> {
          if (channel.isOpen()) {
            action.run();
          }
        };
    eventLoop().execute(() -> schedule(Duration.ZERO, checked));
  }

  /// When the client was last heard, in nanoseconds.
  public long heard() {
    return heard;
  }

  /// Closes the connection because of its session. If the client itself has ended the session, it
  /// still gets the answer.
  void end(String reason) {
    eventLoop()
        .execute(() -> {
          if (!isEnding) {
            close(reason);
          }
        });
  }

  /// Closes the connection because requests were not executed, or because that is unknown.
  void fail(String reason) {
    dropRequests();
    eventLoop().execute(() -> close(reason));
  }

  @Override
  public String toString() {
    return String.valueOf(channel.remoteAddress());
  }

  // ---- what arrives

  @Override
  public void channelActive(ChannelHandlerContext context) {
    schedule(
        port.bounds().handshakeTimeout(),
        () -> {
          if (requests == null) {
            close("it has got no session in time");
          }
        });
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    heard = port.scheduler().nanoTime();
    counters.received();
    switch (message) {
      case Bytes frame when !hasBegun -> begin(frame);
      case FrameDecoder.Invalid(var length) ->
          close("it does not use ZooKeeper's protocol: a frame has the length " + length);
      default -> receive(message);
    }
  }

  private void begin(Bytes frame) {
    hasBegun = true;
    try {
      attach(Handshake.read(new RecordReader(frame)));
    } catch (MalformedRecordException e) {
      close("it has asked for no session: " + e.getMessage());
    }
  }

  private void attach(Handshake handshake) {
    Optional<TreeClients> clients = port.clients().get();
    if (clients.isEmpty()) {
      if (channel.isOpen()) {
        schedule(RETRY_PAUSE, () -> attach(handshake)); // the server has just been started
      }
      return;
    }
    clients
        .get()
        .attach(
            this,
            handshake,
            result ->
                eventLoop()
                    .execute(() -> {
                      switch (result) {
                        case Handshake.Attached(var attached) ->
                            accept(handshake, attached, clients.get());
                        case Handshake.Ended() -> {
                          outbox.send(handshake::refuse);
                          closeAfterAnswers("its session has ended, or has another password");
                        }
                        case Handshake.Unavailable(var reason) -> close(reason);
                      }
                    }));
  }

  private void accept(Handshake handshake, TreeSession attached, TreeClients clients) {
    if (!channel.isOpen()) {
      return;
    }
    requests = new TreeRequests(clients, this, attached, port);
    session = Optional.of(attached);
    port.activity()
        .noteLease(
            port.activity().keyspace(KeyspaceEntry.OF_TREES),
            attached.id(),
            new Requester(address, ""));
    outbox.begin(attached.zxid(), out -> handshake.accept(attached, out));
    counters.sent();
    early.forEach(message -> {
      memory.add(-earlyBytes(message));
      receive(message);
    });
    early.clear();
    readWhatFits();
    executeNext();
  }

  private static long earlyBytes(Object message) {
    return REQUEST_BYTES + (message instanceof Bytes frame ? frame.length() : 0);
  }

  private void receive(Object message) {
    if (requests == null) { // clients take the first frame for the answer to the handshake
      memory.add(earlyBytes(message));
      early.add(message);
      readWhatFits();
    } else if (!isClosing) {
      switch (message) {
        case Bytes frame -> read(frame);
        case FrameDecoder.TooLong frame -> refuse(frame);
        default -> throw new IllegalArgumentException("not a frame: " + message);
      }
    }
  }

  private void refuse(FrameDecoder.TooLong frame) {
    port.refusals()
        .warn(
            host.getHostAddress(),
            "too long",
            "refused a request of %s: it has %d bytes, and %d are allowed (--zookeeper-jute-maxbuffer)"
                .formatted(this, frame.length(), port.options().frameBytesMax()));
    dispatch(frame.xid(), frame.operation(), new Request.Refused(TreeError.BAD_ARGUMENTS), 0, 0);
  }

  private void read(Bytes frame) {
    try {
      RecordReader in = new RecordReader(frame, parsing::claim);
      int xid = in.int32();
      int operation = in.int32();
      Request request = RequestReader.read(operation, in);
      parsing.set(0);
      dispatch(xid, operation, request, frame.length(), in.memory());
    } catch (RecordReader.NoMemoryException _) {
      close(
          "there is no memory for its request of %d bytes (QUORATE_MEMORY)"
              .formatted(frame.length()));
    } catch (MalformedRecordException e) {
      close("a request has no number to answer to: " + e.getMessage());
    }
  }

  private void dispatch(int xid, int operation, Request request, int bytes, long parsedBytes) {
    try {
      switch (request) {
        case Request.Authenticate(var scheme, var proof) -> {
          identities.authenticate(scheme, proof);
          answerAtOnce(new Answer(xid, Answer.NO_ZXID, Answer.Body.EMPTY));
        }
        case Request.Sasl(var token) -> {
          Optional<Bytes> next = identities.logIn(token);
          answerAtOnce(new Answer(xid, Answer.NO_ZXID, out -> out.buffer(next)));
        }
        // Clients ignore the answers to these, and would go on as if they had succeeded.
        case Request.Refused _
            when Operation.setsWatches(operation) || operation == Operation.AUTH.code() ->
            close("its watches or credentials are malformed or too long");
        case Request.Ping _, Request.InOrder _ when !identities.suffice() -> {
          answerAtOnce(new Answer(xid, Answer.NO_ZXID, TreeError.AUTH_REQUIRED));
          closeAfterAnswers("it has not authenticated (--zookeeper-require-auth)");
        }
        case Request.Ping() -> answerAtOnce(new Answer(xid, outbox.zxid(), Answer.Body.EMPTY));
        case Request.InOrder inOrder ->
            enqueue(
                new Received(
                    xid,
                    Operation.of(operation),
                    inOrder,
                    identities.all(),
                    bytes,
                    REQUEST_BYTES + parsedBytes,
                    heard));
      }
    } catch (ClientIdentities.RefusedException e) {
      answerAtOnce(new Answer(xid, Answer.NO_ZXID, TreeError.AUTH_FAILED));
      closeAfterAnswers(String.valueOf(e.getMessage()));
    }
  }

  private void answerAtOnce(Answer answer) {
    counters.sent();
    outbox.answerAtOnce(answer);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      identities.addCertificate(context.pipeline().get(SslHandler.class).engine().getSession());
    } else if (event instanceof ChannelInputShutdownEvent) {
      endInput();
    }
    context.fireUserEventTriggered(event);
  }

  /// The client has sent a four-letter word, whose answer closes the connection.
  public void awaitStatusPage() {
    awaitsStatusPage = true;
  }

  /// Requests before a half-close are answered. A handshake counts as abandoned, because executing
  /// it could close the connection on which the session lives by now.
  private void endInput() {
    hasInputEnded = true;
    if (requests != null) {
      executeNext();
    } else if (!awaitsStatusPage) {
      var _ = channel.close();
    }
  }

  // ---- requests in order

  private void enqueue(Received request) {
    memory.add(request.memory());
    port.counters().received();
    counters.enqueued();
    waiting.add(request);
    readWhatFits();
  }

  /// Requests that have arrived together are executed together.
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    executeNext();
    context.fireChannelReadComplete();
  }

  /// Reads nothing more while many requests wait, or the client does not read its answers.
  private void readWhatFits() {
    channel
        .config()
        .setAutoRead(
            !isClosing
                && !waiting.isFull()
                && early.size() < RequestQueue.WAITING_MAX
                && channel.isWritable());
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    readWhatFits();
    executeNext();
    cancelStallTimeout();
    if (!channel.isWritable()) {
      stallTimeout =
          eventLoop()
              .schedule(
                  () -> close("it does not receive its answers"),
                  port.bounds().stallTimeout().toNanos(),
                  TimeUnit.NANOSECONDS);
    }
    context.fireChannelWritabilityChanged();
  }

  private void cancelStallTimeout() {
    if (stallTimeout != null) {
      stallTimeout.cancel(false);
      stallTimeout = null;
    }
  }

  private void schedule(Duration delay, Runnable task) {
    var _ = eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void executeNext() {
    if (executing != null || isClosing || requests == null || !channel.isWritable()) {
      return;
    }
    List<Received> batch = waiting.take();
    if (!batch.isEmpty()) {
      RecordedBatch recorded = new RecordedBatch(port.activity(), address, batch);
      executing = recorded;
      executingBytes = memoryOf(batch);
      abandoned = new AbandonedRequest(memory);
      isReading = batch.getFirst().request() instanceof Request.Local;
      isEnding = batch.getFirst().request() instanceof Request.CloseSession;
      outbox.hold();
      TreeRequests target = requests;
      port.admission()
          .admit(
              KeyspaceEntry.OF_TREES,
              recorded.effect(),
              Math.clamp(executingBytes, 0, Integer.MAX_VALUE / 2),
              endTurn -> onEventLoop(() -> execute(target, batch, recorded, endTurn)));
    } else if (hasInputEnded) {
      isClosing = true;
      closeAfterAnswers();
    }
  }

  private static long memoryOf(List<Received> batch) {
    long bytes = 0;
    for (Received request : batch) {
      bytes += request.memory();
    }
    return bytes;
  }

  private void onEventLoop(Runnable task) {
    if (eventLoop().inEventLoop()) {
      task.run();
    } else {
      eventLoop().execute(task);
    }
  }

  /// If the requests fail, their turn ends by itself after a while.
  private void execute(
      TreeRequests target, List<Received> batch, RecordedBatch recorded, Runnable endTurn) {
    if (!channel.isOpen()) {
      abandoned.release();
      endTurn.run();
      return;
    }
    recorded.admitted();
    Keyspace keyspace = target.keyspace();
    target.execute(
        batch,
        answers -> {
          recorded.executed(keyspace);
          eventLoop().execute(() -> answer(batch, answers, recorded));
          endTurn.run();
        });
  }

  private void answer(List<Received> batch, List<Answer> answers, RecordedBatch recorded) {
    abandoned.release();
    prepared.set(0);
    if (!channel.isOpen()) {
      return;
    }
    List<Received> answered = batch.subList(0, answers.size());
    waiting.putBack(batch.subList(answered.size(), batch.size()));
    memory.add(-memoryOf(answered));

    int[] sizes = outbox.answer(answers);
    long now = port.scheduler().nanoTime();
    recorded.answered(answers, sizes, now);
    executing = null;
    port.counters().answered(answered, now);
    counters.answered(answered, outbox.zxid(), now);
    if (isEnding) {
      closeAfterAnswers("it has ended its session");
      return;
    }
    if (batch.getFirst().request() instanceof Request.Unknown) {
      closeAfterAnswers("it has sent an unknown request");
      return;
    }
    isReading = false;
    readWhatFits();
    executeNext();
  }

  // ---- events

  /// Reports a change. Events wait while requests are being executed: a watch must not report
  /// before the answer that has set it, and the client may have made the change itself. But they do
  /// not wait for a command longer than until the node has executed what it is executing.
  void event(long zxid, Bytes frame) {
    counters.sent();
    if (outbox.event(zxid, frame) && !isReading && !isSendingEvents) {
      isSendingEvents = true;
      port.scheduler().execute(() -> eventLoop().execute(this::sendEvents));
    }
  }

  private void sendEvents() {
    isSendingEvents = false;
    if (!isReading) {
      outbox.sendEvents();
    }
  }

  // ---- the end

  private void close(String reason) {
    log(reason);
    // In simulations, `channel.close` would first run later tasks, which may send answers.
    var _ = channel.pipeline().close();
  }

  /// Anybody can open connections in vain, so these do not get a line each.
  private void log(String reason) {
    if (!channel.isOpen() || isClosing) {
      return;
    }
    isClosing = true;
    if (requests == null) {
      port.refusals()
          .warn(
              host.getHostAddress(),
              "no session",
              "closed the connection of client %s: %s".formatted(this, reason));
    } else {
      LOG.info("closed the connection of client {}: {}", this, reason);
    }
  }

  /// Ignores what still arrives.
  private void closeAfterAnswers(String reason) {
    log(reason);
    closeAfterAnswers();
  }

  private void closeAfterAnswers() {
    channel.config().setAutoRead(false);
    var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelStallTimeout();
    if (executing != null) {
      executing.lost(port.scheduler().nanoTime());
      abandoned.keep(executingBytes, this::schedule);
    }
    // The session refers to this connection until it expires.
    executing = null;
    waiting.clear();
    early.clear();
    port.counters().abandoned(counters.unanswered());
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("lost the connection of client {}", this, cause);
    } else if (channel.isOpen() && !isClosing) {
      isClosing = true;
      LOG.warn("closed the connection of client {}", this, cause);
    }
    var _ = channel.close();
  }
}
