package io.quorate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A loopback port that belongs to this process until it is closed, whether or not a server listens
/// on it. So its number can be told to others before the server starts, and no other process gets
/// it while the server is down.
///
/// The reservation is a socket that is bound and does not listen. On Linux, a server can listen on
/// the same port beside it. Other systems may refuse that: there, the socket is closed while the
/// server runs, and another process could take the port in the moment between.
final class ReservedPort implements AutoCloseable {
  private static final boolean SHARED = canBeShared();

  private final int number;
  private @Nullable Socket reservation;

  ReservedPort() {
    this(bind(0));
  }

  private ReservedPort(Socket reservation) {
    this.reservation = reservation;
    this.number = reservation.getLocalPort();
  }

  /// Reserves a certain port, if no other socket has it.
  static Optional<ReservedPort> of(int port) {
    Socket socket = new Socket();
    try {
      socket.setReuseAddress(false); // fails beside other reservations
      socket.bind(address(port));
      socket.setReuseAddress(true); // so that a server can listen beside it
      return Optional.of(new ReservedPort(socket));
    } catch (IOException e) {
      close(socket);
      return Optional.empty();
    }
  }

  int number() {
    return number;
  }

  String url() {
    return "http://127.0.0.1:" + number;
  }

  /// Must be called before a server listens on the port.
  void lend() {
    if (!SHARED) {
      close();
    }
  }

  /// Must be called after the server has ended.
  void takeBack() {
    if (reservation == null) {
      reservation = bind(number);
    }
  }

  @Override
  public void close() {
    if (reservation != null) {
      close(reservation);
      reservation = null;
    }
  }

  private static boolean canBeShared() {
    try (Socket first = bind(0);
        ServerSocket second = new ServerSocket(first.getLocalPort(), 1, first.getLocalAddress())) {
      return second.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  private static Socket bind(int port) {
    Socket socket = new Socket();
    try {
      socket.setReuseAddress(true);
      socket.bind(address(port));
      return socket;
    } catch (IOException e) {
      close(socket);
      throw new UncheckedIOException("cannot reserve port " + port + ": " + e.getMessage(), e);
    }
  }

  private static InetSocketAddress address(int port) throws IOException {
    return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed anyway.
    }
  }
}
