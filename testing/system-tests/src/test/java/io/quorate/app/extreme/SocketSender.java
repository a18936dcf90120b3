package io.quorate.app.extreme;

import static io.quorate.app.extreme.Draws.joined;
import static io.quorate.app.extreme.Encoding.text;
import static io.quorate.app.extreme.ZooKeeperShapes.buffer;
import static io.quorate.app.extreme.ZooKeeperShapes.frame;
import static io.quorate.app.extreme.ZooKeeperShapes.int32;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.app.extreme.Burst.Manner;
import io.quorate.zookeeper.wire.Operation;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Sends bursts of JSON and of ZooKeeper's requests, each copy on its own connection. A server may
/// refuse a request by closing the connection.
final class SocketSender {
  private static final String CLOSED = "closed";
  private static final String LEFT = "left";
  private static final int LAST_XID = 2;

  /// How long a client waits for writes, since the server may have stopped reading.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /// How a JSON text is sent.
  enum Framing {
    WHOLE,
    CHUNKED,
    WEB_SOCKET
  }

  private interface Step<T> {
    T with(Socket socket) throws IOException;
  }

  private SocketSender() {}

  /// Returns the statuses of the responses.
  ///
  /// @param partBytes the length of chunks and frames
  static List<String> json(
      Burst burst, Framing framing, int partBytes, boolean canLast, Map<String, String> headers) {
    byte[] body = burst.request().bytes();
    StringBuilder head = new StringBuilder(framing == Framing.WEB_SOCKET ? "GET " : "POST ");
    head.append(burst.target()).append(" HTTP/1.1\r\nHost: localhost\r\n");
    headers.forEach((name, value) -> head.append("%s: %s\r\n".formatted(name, value)));
    head.append(
        switch (framing) {
          case WHOLE -> "Connection: close\r\nContent-Length: " + body.length;
          case CHUNKED -> "Connection: close\r\nTransfer-Encoding: chunked";
          case WEB_SOCKET ->
              "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                  + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";
        });
    byte[] request = joined(text(head + "\r\n\r\n"), framed(body, framing, partBytes));
    boolean lasts = canLast || framing == Framing.WEB_SOCKET;
    return send(
        burst,
        burst.server().endpoint().port(),
        _ -> request,
        socket -> lasts ? stay(socket) : httpStatus(socket));
  }

  private static byte[] framed(byte[] body, Framing framing, int partBytes) {
    if (framing == Framing.WHOLE) {
      return body;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int from = 0; from < body.length; from += partBytes) {
      int length = Math.min(partBytes, body.length - from);
      out.writeBytes(
          framing == Framing.CHUNKED
              ? text(Integer.toHexString(length) + "\r\n")
              : frameHead(length));
      out.write(body, from, length);
      out.writeBytes(text(framing == Framing.CHUNKED ? "\r\n" : ""));
    }
    out.writeBytes(text(framing == Framing.CHUNKED ? "0\r\n\r\n" : ""));
    return out.toByteArray();
  }

  /// Begins a binary message whose mask is zero (RFC 6455 §5.2).
  private static byte[] frameHead(int length) {
    ByteBuffer head =
        length < 126
            ? ByteBuffer.allocate(6).put(1, (byte) (0x80 | length))
            : length < 1 << 16
                ? ByteBuffer.allocate(8).put(1, (byte) 0xfe).putShort(2, (short) length)
                : ByteBuffer.allocate(14).put(1, (byte) 0xff).putLong(2, length);
    return head.put(0, (byte) 0x82).array();
  }

  private static String httpStatus(Socket socket) throws IOException {
    String line = new String(socket.getInputStream().readNBytes(12), ISO_8859_1);
    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    return line.isEmpty() ? CLOSED : line;
  }

  private static String stay(Socket socket) throws IOException {
    socket.setSoTimeout((int) Burst.STAY.toMillis());
    try {
      return httpStatus(socket);
    } catch (SocketTimeoutException _) {
      return LEFT;
    }
  }

  /// Returns whether the requests were answered.
  static List<String> zooKeeper(Burst burst, int port) {
    byte[] handshake = buffer(ByteBuffer.allocate(28).putInt(12, 40_000).array());
    byte[] login =
        burst.caller() == Servers.Caller.NOBODY
            ? new byte[0]
            : frame(
                -4, Operation.AUTH, joined(int32(0), buffer(text("digest")), buffer(text("a:b"))));
    byte[] request =
        joined(
            login, burst.request().bytes(), frame(LAST_XID, Operation.CLOSE_SESSION, new byte[0]));
    return send(
        burst,
        port,
        socket -> {
          socket.getOutputStream().write(handshake);
          DataInputStream in = new DataInputStream(socket.getInputStream());
          in.skipNBytes(in.readInt());
          return request;
        },
        SocketSender::lastAnswer);
  }

  private static String lastAnswer(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    for (int xid = 0; xid != LAST_XID; ) {
      int length = in.readInt();
      xid = in.readInt();
      in.skipNBytes(length - Integer.BYTES);
    }
    return "answered";
  }

  /// @param begin returns the request
  private static List<String> send(Burst burst, int port, Step<byte[]> begin, Step<String> await) {
    CountDownLatch nearlySent = new CountDownLatch(burst.copies());
    try (ExecutorService threads =
        Executors.newFixedThreadPool(burst.atOnce(), Thread.ofVirtual().factory())) {
      List<CompletableFuture<String>> clients =
          Stream.generate(() ->
                  CompletableFuture.supplyAsync(
                      () -> converse(burst, port, begin, await, nearlySent), threads))
              .limit(burst.copies())
              .toList();
      return clients.stream().map(CompletableFuture::join).toList();
    }
  }

  /// Writes on another thread, because the server may respond before it has read everything.
  private static String converse(
      Burst burst, int port, Step<byte[]> begin, Step<String> await, CountDownLatch nearlySent) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout((int) Burst.TIMEOUT.toMillis());
      byte[] request = begin.with(socket);
      Thread writer = Thread.startVirtualThread(() -> write(socket, request, burst, nearlySent));
      if (burst.manner() != Manner.LEAVING) {
        return await.with(socket);
      }
      var _ = writer.join(PATIENCE);
      return LEFT;
    } catch (SocketTimeoutException | InterruptedException e) {
      throw new AssertionError("neither answered nor refused", e);
    } catch (IOException _) {
      return CLOSED;
    }
  }

  private static void write(Socket socket, byte[] request, Burst burst, CountDownLatch nearlySent) {
    int first = Math.max(0, request.length - 16);
    try {
      try {
        socket.getOutputStream().write(request, 0, first);
      } finally {
        nearlySent.countDown();
      }
      if (burst.manner() == Manner.TOGETHER) {
        var _ = nearlySent.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      }
      socket.getOutputStream().write(request, first, request.length - first);
    } catch (IOException _) {
      // The reader gets the refusal.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
