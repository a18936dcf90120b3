package io.quorate.testkit.wire;

import io.quorate.bytes.Bytes;
import io.quorate.net.PeerStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// One connection through the proxy. Frames go from the connecting node to the accepting one, by a
/// [PeerLink]. The answers of the handshake go back unchanged.
final class ProxiedConnection implements Passage {
  /// The maximum number of frames in flight. Beyond it the sender has to wait, as with a full TCP
  /// buffer.
  private static final int FRAMES_MAX = 4096;

  private static final int BUFFER = 1 << 16;

  /// A frame in flight, or the end of the connection.
  private record Arrival(long atNanos, long number, Optional<Bytes> frame) implements Delayed {
    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(atNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      Arrival that = (Arrival) other;
      int byTime = Long.signum(atNanos - that.atNanos);
      return byTime != 0 ? byTime : Long.compare(number, that.number);
    }
  }

  private final PeerProxy proxy;
  private final int port;
  private final Socket dialer;
  private final Socket acceptor;
  private final PeerStream in;
  private final PeerStream.Opening opening;
  private final DelayQueue<Arrival> inFlight = new DelayQueue<>();
  private final Semaphore room = new Semaphore(FRAMES_MAX);

  private ProxiedConnection(PeerProxy proxy, int port, Socket dialer, Socket acceptor)
      throws IOException {
    this.proxy = proxy;
    this.port = port;
    this.dialer = dialer;
    this.acceptor = acceptor;
    this.in = new PeerStream(new BufferedInputStream(dialer.getInputStream(), BUFFER));
    this.opening = in.opening();
  }

  /// Serves a connection until it ends. Blocks the calling thread.
  ///
  /// @param port the port of the accepting node
  static void serve(PeerProxy proxy, int port, Socket dialer) {
    try (dialer;
        Socket acceptor = new Socket(InetAddress.getLoopbackAddress(), port)) {
      dialer.setTcpNoDelay(true);
      acceptor.setTcpNoDelay(true);
      new ProxiedConnection(proxy, port, dialer, acceptor).carry();
    } catch (IOException e) {
      // One node has closed the connection or does not listen. Closing tells the other one.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void carry() throws IOException, InterruptedException {
    opening.to().ifPresent(to -> proxy.learnPort(to, port));
    if (!proxy.register(this)) {
      return;
    }
    Thread back = Daemons.start(this::carryBack);
    Thread forth = Daemons.unstarted(this::deliver);
    try {
      acceptor.getOutputStream().write(opening.bytes().toArray());
      forth.start();
      send();
      forth.join();
    } finally {
      close();
      forth.interrupt();
      back.join();
      proxy.unregister(this);
    }
  }

  /// The ID of the connecting node, 0 if it has none yet.
  long from() {
    return opening.from();
  }

  /// The port of the accepting node.
  int to() {
    return port;
  }

  @Override
  public PeerLink link() {
    return proxy.linkFrom(from(), port);
  }

  /// Reads the frames and decides when each of them arrives.
  private void send() throws IOException, InterruptedException {
    long last = System.nanoTime();
    long number = 0;
    for (Optional<Bytes> frame = in.frame(); frame.isPresent(); frame = in.frame()) {
      PeerLink link = link();
      for (long delay : link.delays()) {
        long at = System.nanoTime() + delay;
        if (link.isOrdered()) {
          at = Math.max(at, last);
        }
        last = Math.max(at, last);
        room.acquire();
        inFlight.add(new Arrival(at, number++, frame));
      }
    }
    inFlight.add(new Arrival(last, number, Optional.empty()));
  }

  private void deliver() {
    try {
      for (Arrival next = inFlight.take(); next.frame.isPresent(); next = inFlight.take()) {
        room.release();
        if (link().arrives()) {
          acceptor.getOutputStream().write(next.frame.get().toArray());
        }
      }
    } catch (IOException e) {
      close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void carryBack() {
    try {
      acceptor.getInputStream().transferTo(dialer.getOutputStream());
    } catch (IOException e) {
      // The connection has ended.
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    PeerProxy.close(dialer);
    PeerProxy.close(acceptor);
  }
}
