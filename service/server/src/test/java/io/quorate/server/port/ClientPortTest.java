package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorate.grpc.GrpcLimits;
import io.quorate.grpc.GrpcMethods;
import io.quorate.memory.Account;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.port.http.HttpConnections;
import io.quorate.server.port.http.HttpLimits;
import io.quorate.server.port.http.Origins;
import io.quorate.server.port.http.PageRouter;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What clients cannot tell by comparing single calls ([PortDifferentialTest]).
class ClientPortTest {
  private static final int CALLS_MAX = 2;
  private static final EventLoopGroup LOOPS =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  private InetSocketAddress address;
  private final CompletableFuture<InputStream> request = new CompletableFuture<>();
  private ClientPort port;

  @BeforeEach
  void open() throws IOException {
    open(CompletableFuture.completedFuture(null));
  }

  private void open(CompletableFuture<?> admission) throws IOException {
    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find(1).getFirst());
    ConnectionLimit limit = new ConnectionLimit(10_000, new Account(Long.MAX_VALUE));
    Duration time = Duration.ofSeconds(20);
    port =
        ClientPort.open(
            new ServerPort.Listener(
                address,
                limit.entrance(10_000).listening(NioServerSocketChannel.class),
                Optional.empty()),
            LOOPS,
            new GrpcLimits(
                100_000,
                HttpLimits.HEADER_BYTES_MAX,
                Duration.ofSeconds(5),
                Duration.ofSeconds(10), // gRPC allows no shorter interval
                Duration.ofSeconds(1),
                CALLS_MAX,
                time,
                time),
            new CallCounts(List.of()),
            new GrpcMethods(List.of(service())),
            _ -> Attributes.EMPTY,
            admission,
            new HttpConnections(
                HttpLimits.forMessages(100_000, time),
                new Origins(List.of()),
                new PageRouter(List.of())));
  }

  @AfterEach
  void close() {
    port.close();
  }

  @AfterAll
  static void end() {
    var _ = LOOPS.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private ServerServiceDefinition service() {
    return ServerServiceDefinition.builder("test.Texts")
        .addMethod(
            method(new Noting()),
            ServerCalls.asyncUnaryCall((text, client) ->
                Thread.ofVirtual()
                    .start(() -> {
                      client.onNext(text);
                      client.onCompleted();
                    })))
        .build();
  }

  private static MethodDescriptor<StringValue, StringValue> method(
      MethodDescriptor.Marshaller<StringValue> requests) {
    return MethodDescriptor.<StringValue, StringValue>newBuilder()
        .setType(MethodType.UNARY)
        .setFullMethodName("test.Texts/Repeat")
        .setRequestMarshaller(requests)
        .setResponseMarshaller(text())
        .build();
  }

  private static MethodDescriptor.Marshaller<StringValue> text() {
    return ProtoUtils.marshaller(StringValue.getDefaultInstance());
  }

  /// Notes the stream from which a request is read.
  private final class Noting implements MethodDescriptor.Marshaller<StringValue> {
    @Override
    public InputStream stream(StringValue value) {
      return text().stream(value);
    }

    @Override
    public StringValue parse(InputStream stream) {
      request.complete(stream);
      return text().parse(stream);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_client_waits_for_the_admission_unless_it_sends_a_request(boolean sendsRequest)
      throws IOException {
    CompletableFuture<Void> admission = new CompletableFuture<>();
    port.close();
    open(admission);
    byte[] settings = HexFormat.of().parseHex("000000040000000000");
    byte[] get = HexFormat.of().parseHex("000003010500000001828684");
    try (Socket client = new Socket(address.getAddress(), address.getPort())) {
      client
          .getOutputStream()
          .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      client.getOutputStream().write(settings);
      client.setSoTimeout(300);
      assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);

      if (sendsRequest) {
        client.getOutputStream().write(get);
      } else {
        admission.complete(null);
      }

      client.setSoTimeout(10_000);
      assertThat(client.getInputStream().readNBytes(4)).as("the server's settings").endsWith(4);
    }
  }

  @Test
  void a_client_that_begins_with_more_calls_than_allowed_lets_some_wait() {
    ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    try {
      List<Integer> answered =
          IntStream.range(0, 20)
              .mapToObj(i ->
                  ClientCalls.futureUnaryCall(
                      channel.newCall(
                          method(text()),
                          CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS)),
                      StringValue.of(String.valueOf(i))))
              .toList()
              .stream()
              .map(call -> Integer.valueOf(ClientPortTest.answer(call).getValue()))
              .toList();
      assertThat(answered).isEqualTo(IntStream.range(0, 20).boxed().toList());
    } finally {
      channel.shutdownNow();
    }
  }

  private static StringValue answer(java.util.concurrent.Future<StringValue> call) {
    try {
      return call.get(60, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @SlowTest
  @Test
  void a_client_that_is_silent_after_the_end_of_its_call_is_disconnected() throws IOException {
    try (Socket client = new Socket(address.getAddress(), address.getPort())) {
      client
          .getOutputStream()
          .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      client.getOutputStream().write(frame(4, 0, 0, new byte[0]));
      client.getOutputStream().write(frame(1, 4, 1, headers("/test.Texts/Unknown")));
      client.setSoTimeout(40_000);
      assertThat(client.getInputStream().readAllBytes()).isNotEmpty(); // until the end
    }
  }

  private static byte[] frame(int type, int flags, int stream, byte[] content) {
    return ByteBuffer.allocate(9 + content.length)
        .put((byte) 0)
        .putShort((short) content.length)
        .put((byte) type)
        .put((byte) flags)
        .putInt(stream)
        .put(content)
        .array();
  }

  /// Headers without compression.
  private static byte[] headers(String path) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<String> all =
        List.of(
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            path,
            ":authority",
            "localhost",
            "content-type",
            "application/grpc",
            "te",
            "trailers");
    for (int i = 0; i < all.size(); i++) {
      if (i % 2 == 0) {
        out.write(0);
      }
      out.write(all.get(i).length());
      out.writeBytes(all.get(i).getBytes(StandardCharsets.US_ASCII));
    }
    return out.toByteArray();
  }

  @Test
  void the_memory_of_a_compressed_request_is_freed_at_once() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(StringValue.of("text").toByteArray());
    }
    byte[] message =
        ByteBuffer.allocate(5 + compressed.size())
            .put((byte) 1)
            .putInt(compressed.size())
            .put(compressed.toByteArray())
            .array();
    try (FrameClient client = new FrameClient(LOOPS, address)) {
      var headers = FrameClient.call("test.Texts/Repeat").set("grpc-encoding", "gzip");
      assertThat(client.send(headers, 0, message).getLast()).contains("grpc-status: 0");
      assertThatThrownBy(() -> request.join().read()).hasMessageContaining("closed");
      byte[] invalid = {1, 0, 0, 0, 1, 7};
      assertThat(client.send(headers, 0, invalid).getLast()).contains("grpc-status: ");
    }
  }
}
