package io.quorate.zookeeper.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.zookeeper.wire.RecordWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/// A session with a server that speaks ZooKeeper's protocol, over a connection of its own. It ends
/// with the connection, or after some seconds without a request.
///
/// One thread sends requests, many before the first answer if it likes. The same or another one
/// receives the answers.
public final class ZooKeeperClient implements AutoCloseable {
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);
  private static final int BUFFER = 1 << 16;

  /// Longer frames are no answers of such a server.
  private static final int FRAME_MAX = 1 << 30;

  private final Endpoint server;
  private final Socket socket;
  private final ByteBuf sent = Unpooled.buffer(BUFFER);
  private final RecordWriter out = new RecordWriter(sent);
  private final DataInputStream in;
  private int lastNumber;

  /// Connects, and asks for a session. [#awaitSession] must follow.
  ///
  /// @param timeout for the connection and each answer
  /// @param seenZxid a server with an older state refuses the session
  public ZooKeeperClient(Endpoint server, Duration timeout, long seenZxid) throws IOException {
    this(server, connect(server, timeout), NodeSession.ofNew(SESSION_TIMEOUT), seenZxid);
  }

  /// Asks for a new or an existing session over a connected socket, which this client then owns.
  public ZooKeeperClient(Endpoint server, Socket socket, NodeSession session, long seenZxid)
      throws IOException {
    this.server = server;
    this.socket = socket;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER));
    session.request(seenZxid, out);
    flush();
  }

  /// @param timeout for the connection and each read
  public static Socket connect(Endpoint server, Duration timeout) throws IOException {
    int millis = Math.toIntExact(timeout.toMillis());
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(server.host(), server.port()), millis);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(millis);
      return server.tls().isEmpty()
          ? socket
          : server.tls().get().sockets().createSocket(socket, server.host(), server.port(), true);
    } catch (IOException e) {
      socket.close();
      throw new IOException("%s: %s".formatted(server, e.getMessage()), e);
    }
  }

  /// Waits until the server has granted the session. Otherwise closes the connection.
  public ZooKeeperClient awaitSession() throws IOException {
    try {
      if (receiveSession().isEmpty()) {
        throw new IOException("the server refuses a session");
      }
      return this;
    } catch (IOException e) {
      socket.close();
      throw new IOException("%s: %s".formatted(server, e.getMessage()), e);
    }
  }

  /// Waits for the server's first frame; empty if the session has ended.
  public Optional<NodeSession> receiveSession() throws IOException {
    return NodeSession.read(readFrame());
  }

  public Endpoint server() {
    return server;
  }

  /// The number of the last request, which its answer repeats.
  public int lastNumber() {
    return lastNumber;
  }

  /// Sends a ping, at the latest with [#flush]. Its answer may overtake others.
  public void ping() throws IOException {
    send(NodeReply.PING, NodeRequest.ping());
  }

  /// Sends a request, at the latest with [#flush].
  public void send(NodeRequest request) throws IOException {
    lastNumber = lastNumber == Integer.MAX_VALUE ? 1 : lastNumber + 1;
    send(lastNumber, request);
  }

  private void send(int number, NodeRequest request) throws IOException {
    request.writeTo(number, out);
    if (sent.readableBytes() >= BUFFER) {
      flush();
    }
  }

  public void flush() throws IOException {
    sent.readBytes(socket.getOutputStream(), sent.readableBytes());
    sent.clear();
  }

  /// Shows something about the client, such as the scheme `digest` and the secret `user:password`.
  ///
  /// @throws IOException if the server does not accept it
  public void authenticate(String scheme, String secret) throws IOException {
    send(NodeReply.AUTH, NodeRequest.authenticate(scheme, secret));
    flush();
    if (receive().error() != 0) {
      socket.close();
      throw new IOException("%s: authentication failed".formatted(server));
    }
  }

  /// Waits for the next answer or event. Answers come in the order of the requests.
  public NodeReply receive() throws IOException {
    return NodeReply.read(readFrame());
  }

  /// Whether a part of the next answer has arrived.
  public boolean hasReceived() throws IOException {
    return in.available() > 0;
  }

  /// Executes one request.
  public NodeReply call(NodeRequest request) throws IOException {
    send(request);
    flush();
    NodeReply reply = receive();
    if (reply.number() != lastNumber) {
      throw new IOException("the answer belongs to another request");
    }
    return reply;
  }

  private Bytes readFrame() throws IOException {
    int length = in.readInt();
    if (length < 0 || length > FRAME_MAX) {
      throw new IOException("this is no port for ZooKeeper's clients");
    }
    byte[] frame = new byte[length];
    in.readFully(frame);
    return Bytes.wrap(frame);
  }

  /// The role of a server, such as `leader`, if it serves.
  public static Optional<String> mode(Endpoint server, Duration timeout) {
    try (Socket socket = connect(server, timeout)) {
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("Mode: "))
          .map(line -> line.substring("Mode: ".length()))
          .findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return server.toString();
  }

  /// Closes the connection, and leaves the session for another one.
  public void disconnect() {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }

  /// Ends the session, too.
  @Override
  public void close() {
    try (socket) {
      send(NodeRequest.closeSession());
      flush();
    } catch (IOException _) {
      // The session ends by itself.
    }
  }

  /// Logs in with SASL, before any other request.
  ///
  /// @throws IOException if the server refuses that, or lets nobody log in
  public void logIn(SaslClient login) throws IOException {
    try {
      byte[] token =
          login.hasInitialResponse() ? login.evaluateChallenge(new byte[0]) : new byte[0];
      while (token != null) {
        NodeReply reply = call(NodeRequest.sasl(Bytes.wrap(token)));
        if (reply.error() != 0) {
          throw new SaslException("the server has refused it");
        }
        Optional<Bytes> challenge = reply.record().buffer();
        token =
            login.isComplete()
                ? null
                : login.evaluateChallenge(challenge.orElse(Bytes.EMPTY).toArray());
        if (token != null && token.length == 0 && challenge.isEmpty()) {
          throw new SaslException("the server does not offer it");
        }
      }
    } catch (IOException e) {
      socket.close();
      throw new IOException(
          "%s: the login with SASL has failed: %s".formatted(server, e.getMessage()), e);
    }
  }
}
