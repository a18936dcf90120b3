package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A connection to ZooKeeper's port that sends and receives single frames, as the documentation of
/// the protocol describes them.
final class RawTreeClient implements AutoCloseable {
  static final int CREATE = 1;
  static final int DELETE = 2;
  static final int EXISTS = 3;
  static final int GET_DATA = 4;
  static final int SET_DATA = 5;
  static final int SET_ACL = 7;
  static final int GET_CHILDREN = 8;
  static final int SYNC = 9;
  static final int PING = 11;
  static final int MULTI = 14;
  static final int MULTI_READ = 22;
  static final int AUTH = 100;
  static final int SET_WATCHES = 101;
  static final int ADD_WATCH = 106;
  static final int CLOSE = -11;

  private static final int TIMEOUT_MILLIS = 20_000;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int lastXid;
  private boolean isPipelining;

  /// What the server has granted.
  record Session(int timeout, long id, byte[] password, int length) {}

  /// @param length of the whole frame
  record Reply(int xid, long zxid, int error, Fields body, int length) {}

  /// An event.
  record Event(int type, String path) {}

  RawTreeClient(int port) throws IOException {
    this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    this.in = new DataInputStream(socket.getInputStream());
    this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
  }

  int localPort() {
    return socket.getLocalPort();
  }

  /// Writes the fields of a record.
  static final class Record {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);

    Record i32(int value) {
      return write(() -> out.writeInt(value));
    }

    Record i64(long value) {
      return write(() -> out.writeLong(value));
    }

    Record bool(boolean value) {
      return write(() -> out.writeBoolean(value));
    }

    Record buffer(byte[] value) {
      return write(() -> {
        out.writeInt(value.length);
        out.write(value);
      });
    }

    Record text(String value) {
      return buffer(value.getBytes(UTF_8));
    }

    Record texts(String... values) {
      i32(values.length);
      Arrays.stream(values).forEach(this::text);
      return this;
    }

    /// The permissions of everybody for everything.
    Record open() {
      return i32(1).i32(31).text("world").text("anyone");
    }

    /// Begins a part of a `multi`.
    Record part(int type) {
      return i32(type).bool(false).i32(-1);
    }

    /// Ends a `multi`.
    Record end() {
      return i32(-1).bool(true).i32(-1);
    }

    private interface Writing {
      void run() throws IOException;
    }

    private Record write(Writing writing) {
      try {
        writing.run();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return this;
    }

    byte[] toBytes() {
      return bytes.toByteArray();
    }
  }

  /// Reads the fields of a record.
  record Fields(DataInputStream in) {
    int i32() {
      return read(in::readInt);
    }

    long i64() {
      return read(in::readLong);
    }

    boolean bool() {
      return read(in::readBoolean);
    }

    byte[] buffer() {
      return read(() -> in.readNBytes(in.readInt()));
    }

    String text() {
      return new String(buffer(), UTF_8);
    }

    List<String> texts() {
      List<String> texts = new ArrayList<>();
      for (int left = i32(); left > 0; left--) {
        texts.add(text());
      }
      return texts;
    }

    private interface Reading<T> {
      T run() throws IOException;
    }

    private static <T> T read(Reading<T> reading) {
      try {
        return reading.run();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  // ---- sessions

  static RawTreeClient connected(int port) throws IOException {
    RawTreeClient client = new RawTreeClient(port);
    client.connect(0, new byte[16], 10_000);
    return client;
  }

  Session connect(long session, byte[] password, int timeout) throws IOException {
    askForSession(session, password, timeout, false);
    return readSession();
  }

  void askForSession(long session, byte[] password, int timeout, boolean acceptsReadOnly)
      throws IOException {
    sendFrame(
        new Record()
            .i32(0)
            .i64(0)
            .i32(timeout)
            .i64(session)
            .buffer(password)
            .bool(acceptsReadOnly)
            .toBytes());
  }

  /// Whether a client that has seen this zxid gets its session back, or is told that it has
  /// expired.
  static boolean continues(int port, Session session, long seenZxid) throws IOException {
    try (RawTreeClient client = new RawTreeClient(port)) {
      client.sendFrame(
          new Record()
              .i32(0)
              .i64(seenZxid)
              .i32(session.timeout)
              .i64(session.id)
              .buffer(session.password)
              .toBytes());
      return client.readSession().timeout > 0;
    }
  }

  /// The answer to a four-letter word.
  static String word(int port, String letters) {
    try (RawTreeClient client = new RawTreeClient(port)) {
      client.sendBytes(letters.getBytes(UTF_8));
      return client.readAll();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends all requests of an action in one packet.
  void pipeline(Requests requests) throws IOException {
    isPipelining = true;
    requests.send();
    isPipelining = false;
    out.flush();
  }

  interface Requests {
    void send() throws IOException;
  }

  Session readSession() throws IOException {
    byte[] frame = readFrame();
    Fields fields = fields(frame);
    fields.i32();
    return new Session(fields.i32(), fields.i64(), fields.buffer(), frame.length);
  }

  // ---- requests

  /// Sends a request and returns its number.
  int send(int operation, Record record) throws IOException {
    int xid = ++lastXid;
    send(xid, operation, record);
    return xid;
  }

  void send(int xid, int operation, Record record) throws IOException {
    byte[] body = record.toBytes();
    Record frame = new Record().i32(xid).i32(operation);
    frame.bytes.writeBytes(body);
    sendFrame(frame.toBytes());
  }

  void sendFrame(byte[] frame) throws IOException {
    out.writeInt(frame.length);
    out.write(frame);
    if (!isPipelining) {
      out.flush();
    }
  }

  void halfClose() throws IOException {
    socket.shutdownOutput();
  }

  void sendBytes(byte[] bytes) throws IOException {
    out.write(bytes);
    out.flush();
  }

  Reply call(int operation, Record record) throws IOException {
    int xid = send(operation, record);
    Reply reply = read();
    if (reply.xid != xid) {
      throw new AssertionError("expected the answer to %d, but got %s".formatted(xid, reply));
    }
    return reply;
  }

  Reply create(String path, String data) throws IOException {
    return call(CREATE, new Record().text(path).text(data).open().i32(0));
  }

  // ---- answers

  Reply read() throws IOException {
    byte[] frame = readFrame();
    Fields fields = fields(frame);
    return new Reply(fields.i32(), fields.i64(), fields.i32(), fields, frame.length);
  }

  Event readEvent() throws IOException {
    Reply event = read();
    if (event.xid != -1) {
      throw new AssertionError("expected an event, but got " + event);
    }
    int type = event.body.i32();
    event.body.i32();
    return new Event(type, event.body.text());
  }

  /// Whether the server closes the connection without another answer.
  boolean isEnded() throws IOException {
    try {
      return in.read() < 0;
    } catch (SocketException _) {
      return true;
    }
  }

  String readAll() throws IOException {
    return new String(in.readAllBytes(), UTF_8);
  }

  private byte[] readFrame() throws IOException {
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    return frame;
  }

  private static Fields fields(byte[] frame) {
    return new Fields(new DataInputStream(new ByteArrayInputStream(frame)));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
