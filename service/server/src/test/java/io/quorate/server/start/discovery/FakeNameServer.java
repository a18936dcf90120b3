package io.quorate.server.start.discovery;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// A name server on the loopback interface that knows some SRV records (RFC 1035 and 2782).
final class FakeNameServer implements AutoCloseable {
  private static final int NO_ERROR = 0;
  private static final int SERVER_FAILURE = 2;
  private static final int NO_SUCH_NAME = 3;
  private static final int SRV = 33;
  private static final int INTERNET = 1;
  private static final int HEADER_BYTES = 12;

  private final DatagramSocket socket;
  private final Map<String, List<String>> records;

  /// @param records `host:port` by the name of the records. An empty list makes queries fail
  FakeNameServer(Map<String, List<String>> records) throws IOException {
    this.socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    this.records = records;
    Thread.ofVirtual().start(this::serve);
  }

  String url() {
    return "dns://127.0.0.1:" + socket.getLocalPort();
  }

  private void serve() {
    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
    try {
      while (true) {
        socket.receive(packet);
        byte[] answer = answer(Arrays.copyOf(packet.getData(), packet.getLength()));
        socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException e) {
      // The test has closed the socket.
    }
  }

  private byte[] answer(byte[] query) throws IOException {
    StringBuilder name = new StringBuilder();
    int end = HEADER_BYTES;
    for (; query[end] != 0; end += 1 + query[end]) {
      name.append(name.isEmpty() ? "" : ".")
          .append(new String(query, end + 1, query[end], US_ASCII));
    }
    int questionEnd = end + 5;
    List<String> found = records.getOrDefault(name.toString(), List.of());
    int code =
        !records.containsKey(name.toString())
            ? NO_SUCH_NAME
            : found.isEmpty() ? SERVER_FAILURE : NO_ERROR;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(query, 0, 2);
    out.writeShort(0x8580 | code);
    out.writeShort(1);
    out.writeShort(found.size());
    out.writeInt(0);
    out.write(query, HEADER_BYTES, questionEnd - HEADER_BYTES);
    for (String each : found) {
      write(each, out);
    }
    return bytes.toByteArray();
  }

  private static void write(String record, DataOutputStream out) throws IOException {
    int colon = record.indexOf(':');
    ByteArrayOutputStream host = new ByteArrayOutputStream();
    for (String label : record.substring(0, colon).split("\\.", -1)) {
      host.write(label.length());
      host.writeBytes(label.getBytes(US_ASCII));
    }
    host.write(0);
    out.writeShort(0xC000 | HEADER_BYTES);
    out.writeShort(SRV);
    out.writeShort(INTERNET);
    out.writeInt(60);
    out.writeShort(6 + host.size());
    out.writeShort(0);
    out.writeShort(0);
    out.writeShort(Integer.parseInt(record.substring(colon + 1)));
    host.writeTo(out);
  }

  @Override
  public void close() {
    socket.close();
  }
}
