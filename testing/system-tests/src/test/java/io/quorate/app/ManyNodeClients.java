package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// Many of ZooKeeper's clients in one thread. Each keeps its session with pings, and goes to any
/// server when it loses its connection.
final class ManyNodeClients implements AutoCloseable {
  private static final int EXISTS = 3;
  private static final int PING = 11;
  private static final int PING_XID = -2;
  private static final int PASSWORD_LENGTH = 16;
  private static final int FRAME_BYTES_MAX = 100;
  private static final int BUFFER_BYTES = 1 << 16;

  /// As often as this, the other clients continue while some of them begin something.
  private static final int TURN_CLIENTS = 50;

  private static final int RETRY_MILLIS_MAX = 200;

  private final Selector selector = Selector.open();
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
  private final Random random = new Random(1);
  private final List<Client> all = new ArrayList<>();
  private final Duration timeout;
  private List<Integer> ports = List.of();
  private long pinged = System.nanoTime();

  /// @param timeout of the sessions
  ManyNodeClients(int count, Duration timeout) throws IOException {
    this.timeout = timeout;
    for (int i = 0; i < count; i++) {
      all.add(new Client(i));
    }
  }

  final class Client {
    private final int number;
    private SocketChannel channel;
    private byte[] rest = new byte[0];
    private long session;
    private byte[] password = new byte[PASSWORD_LENGTH];
    private boolean isAttached;
    private long retryAt;
    private int watches;
    private int answers;

    /// When it has lost its connection, and how long it took to get another one.
    private long lostAt;

    private long nanosWithout;
    private boolean hasExpired;

    Client(int number) {
      this.number = number;
    }

    private void connect() throws IOException {
      channel = SocketChannel.open();
      channel.configureBlocking(false);
      int port = ports.get(random.nextInt(ports.size()));
      var _ = channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      var _ = channel.register(selector, SelectionKey.OP_CONNECT, this);
    }

    private void lose() throws IOException {
      channel.close();
      channel = null;
      rest = new byte[0];
      if (isAttached) {
        lostAt = System.nanoTime();
        isAttached = false;
      }
      retryAt = System.nanoTime() + random.nextInt(1, RETRY_MILLIS_MAX) * 1_000_000L;
    }

    private void ready(SelectionKey key) throws IOException {
      try {
        if (key.isConnectable() && channel.finishConnect()) {
          var _ = key.interestOps(SelectionKey.OP_READ);
          attach();
        }
        if (key.isValid() && key.isReadable()) {
          read();
        }
      } catch (IOException _) {
        lose();
      }
    }

    private void attach() throws IOException {
      ByteBuffer frame = ByteBuffer.allocate(49);
      frame.putInt(45).putInt(0).putLong(0).putInt((int) timeout.toMillis()).putLong(session);
      frame.putInt(PASSWORD_LENGTH).put(password).put((byte) 0);
      send(frame);
    }

    private void send(ByteBuffer frame) throws IOException {
      frame.flip();
      while (frame.hasRemaining()) {
        var _ = channel.write(frame);
      }
    }

    private void ping() throws IOException {
      send(ByteBuffer.allocate(12).putInt(8).putInt(PING_XID).putInt(PING));
    }

    /// Watches nodes that do not exist.
    void watch(int count) throws IOException {
      ByteBuffer frames = ByteBuffer.allocate(count * FRAME_BYTES_MAX);
      for (int i = 0; i < count; i++) {
        byte[] path = "/services/%06d/instance-%04d".formatted(number, i).getBytes(UTF_8);
        frames.putInt(13 + path.length).putInt(++watches).putInt(EXISTS);
        frames.putInt(path.length).put(path).put((byte) 1);
      }
      send(frames);
    }

    private void read() throws IOException {
      received.clear().put(rest);
      int count = channel.read(received);
      received.flip();
      while (received.remaining() >= Integer.BYTES
          && received.remaining() >= Integer.BYTES + received.getInt(received.position())) {
        int length = received.getInt();
        int next = received.position() + length;
        if (isAttached) {
          answers += received.getInt() > 0 ? 1 : 0;
        } else {
          attached();
        }
        received.position(next);
      }
      rest = new byte[received.remaining()];
      received.get(rest);
      if (count < 0) {
        lose();
      }
    }

    private void attached() {
      var _ = received.getInt();
      if (received.getInt() == 0) {
        hasExpired = true;
        session = 0;
        return;
      }
      session = received.getLong();
      var _ = received.getInt();
      received.get(password);
      isAttached = true;
      if (lostAt != 0) {
        nanosWithout = Math.max(nanosWithout, System.nanoTime() - lostAt);
      }
    }
  }

  /// From now on, clients without a connection go to one of these ports.
  void use(List<Integer> others) {
    ports = List.copyOf(others);
  }

  /// Lets the clients work until the condition holds.
  ///
  /// @return whether it holds in time
  boolean run(BooleanSupplier condition, Duration atMost) throws IOException {
    long deadline = System.nanoTime() + atMost.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      turn(1);
    }
    return true;
  }

  /// @param waitMillis how long to wait for something to do
  private void turn(long waitMillis) throws IOException {
    connectMissing();
    pingWhenDue();
    var _ = selector.select(waitMillis);
    for (Iterator<SelectionKey> keys = selector.selectedKeys().iterator(); keys.hasNext(); ) {
      SelectionKey key = keys.next();
      keys.remove();
      ((Client) key.attachment()).ready(key);
    }
  }

  private void connectMissing() throws IOException {
    long now = System.nanoTime();
    for (Client each : all) {
      if (each.channel == null && now - each.retryAt > 0) {
        each.connect();
      }
    }
  }

  private void pingWhenDue() throws IOException {
    if (System.nanoTime() - pinged > timeout.toNanos() / 4) {
      pinged = System.nanoTime();
      for (Client each : all) {
        if (each.isAttached) {
          try {
            each.ping();
          } catch (IOException _) {
            each.lose();
          }
        }
      }
    }
  }

  /// All clients close their connections and keep their sessions. They come back with the next
  /// [#run].
  void leave() throws IOException {
    for (Client each : all) {
      each.lose();
    }
    var _ = selector.selectNow(); // releases the file descriptors
  }

  boolean areAttached() {
    return all.stream().allMatch(each -> each.isAttached);
  }

  /// Each client watches so many more nodes.
  void watch(int count) throws IOException {
    for (Client each : all) {
      each.watch(count);
      if (each.number % TURN_CLIENTS == 0) {
        turn(1);
      }
    }
  }

  boolean areAnswered() {
    return all.stream().allMatch(each -> each.answers == each.watches);
  }

  long expired() {
    return all.stream().filter(each -> each.hasExpired).count();
  }

  /// The longest time that a client was without a connection.
  Duration longestLoss() {
    return Duration.ofNanos(all.stream().mapToLong(each -> each.nanosWithout).max().orElse(0));
  }

  @Override
  public void close() throws IOException {
    for (Client each : all) {
      if (each.channel != null) {
        each.channel.close();
      }
    }
    selector.close();
  }
}
