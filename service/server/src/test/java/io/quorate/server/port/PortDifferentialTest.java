package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.grpc.GrpcLimits;
import io.quorate.grpc.GrpcMethods;
import io.quorate.memory.Account;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.port.http.HttpConnections;
import io.quorate.server.port.http.HttpLimits;
import io.quorate.server.port.http.Origins;
import io.quorate.server.port.http.PageRouter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The client port answers as gRPC's own server for Java does: clients see no difference.
class PortDifferentialTest {
  private static final int MESSAGE_BYTES_MAX = 100_000;
  private static final GrpcLimits LIMITS =
      new GrpcLimits(
          MESSAGE_BYTES_MAX,
          HttpLimits.HEADER_BYTES_MAX,
          Duration.ofSeconds(5),
          Duration.ofHours(2),
          Duration.ofSeconds(20),
          1000,
          Duration.ofSeconds(20),
          Duration.ofSeconds(20));

  private static final EventLoopGroup LOOPS =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());

  private static Server usual;
  private static ClientPort port;
  private static FrameClient toUsual;
  private static FrameClient toPort;
  private static InetSocketAddress address;
  private static final List<String> heldRequests = new CopyOnWriteArrayList<>();
  private static final List<StreamObserver<StringValue>> waiting = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void open() throws IOException {
    usual = openUsual();
    toUsual = new FrameClient(LOOPS, usual.getListenSockets().getFirst());
    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort());
    port = openPort(address);
    toPort = new FrameClient(LOOPS, address);
  }

  private static Server openUsual() throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .directExecutor()
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .maxInboundMetadataSize(HttpLimits.HEADER_BYTES_MAX)
        .permitKeepAliveTime(5, TimeUnit.SECONDS)
        .addService(service())
        .build()
        .start();
  }

  private static ClientPort openPort(InetSocketAddress address) throws IOException {
    ConnectionLimit limit = new ConnectionLimit(10_000, new Account(Long.MAX_VALUE));
    return ClientPort.open(
        new ServerPort.Listener(
            address,
            limit.entrance(10_000).listening(NioServerSocketChannel.class),
            Optional.empty()),
        LOOPS,
        LIMITS,
        new CallCounts(List.of()),
        new GrpcMethods(List.of(service())),
        _ -> Attributes.EMPTY,
        CompletableFuture.completedFuture(null),
        new HttpConnections(
            HttpLimits.forMessages(MESSAGE_BYTES_MAX, Duration.ofSeconds(20)),
            new Origins(List.of()),
            new PageRouter(List.of())));
  }

  private static int freePort() throws IOException {
    try (java.net.ServerSocket socket =
        new java.net.ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @AfterAll
  static void close() {
    toUsual.close();
    toPort.close();
    usual.shutdownNow();
    port.close();
    var _ = LOOPS.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  // ---- the service

  private static ServerServiceDefinition service() {
    return ServerServiceDefinition.builder("test.Texts")
        .addMethod(
            method("Answer", MethodType.UNARY),
            ServerCalls.asyncUnaryCall(PortDifferentialTest::answer))
        .addMethod(
            method("Repeat", MethodType.BIDI_STREAMING),
            ServerCalls.asyncBidiStreamingCall(PortDifferentialTest::repeat))
        .addMethod(
            method("Count", MethodType.SERVER_STREAMING),
            ServerCalls.asyncServerStreamingCall(PortDifferentialTest::count))
        .addMethod(
            method("Hold", MethodType.BIDI_STREAMING),
            ServerCalls.asyncBidiStreamingCall(PortDifferentialTest::hold))
        .build();
  }

  private static MethodDescriptor<StringValue, StringValue> method(String name, MethodType type) {
    return MethodDescriptor.<StringValue, StringValue>newBuilder()
        .setType(type)
        .setFullMethodName("test.Texts/" + name)
        .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
        .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
        .build();
  }

  private static void answer(StringValue request, StreamObserver<StringValue> client) {
    switch (request.getValue()) {
      case "throw" -> throw new IllegalArgumentException("a defect");
      case "status" -> throw Status.ABORTED.withDescription("thrown").asRuntimeException();
      case "wait" -> {}
      case "wait a moment" -> waiting.add(client);
      case "fail" -> {
        Metadata trailers = new Metadata();
        trailers.put(Metadata.Key.of("text", Metadata.ASCII_STRING_MARSHALLER), "a b");
        trailers.put(
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER),
            new byte[] {1, -1, 0});
        client.onError(
            Status.NOT_FOUND.withDescription("100 % ö\n\"x\"").asRuntimeException(trailers));
      }
      default -> {
        client.onNext(request);
        client.onCompleted();
      }
    }
  }

  private static StreamObserver<StringValue> repeat(StreamObserver<StringValue> client) {
    return new StreamObserver<>() {
      @Override
      public void onNext(StringValue request) {
        if (request.getValue().equals("end")) {
          client.onCompleted();
        } else {
          client.onNext(request);
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {
        client.onError(Status.OUT_OF_RANGE.withDescription("no more").asRuntimeException());
      }
    };
  }

  /// Takes one request, and never asks for another.
  private static StreamObserver<StringValue> hold(StreamObserver<StringValue> client) {
    ((ServerCallStreamObserver<StringValue>) client).disableAutoRequest();
    ((ServerCallStreamObserver<StringValue>) client).request(1);
    return new StreamObserver<>() {
      @Override
      public void onNext(StringValue request) {
        heldRequests.add(request.getValue());
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }

  private static void count(StringValue request, StreamObserver<StringValue> client) {
    for (int i = 0; i < Integer.parseInt(request.getValue()); i++) {
      client.onNext(StringValue.of("number " + i));
    }
    client.onCompleted();
  }

  // ---- requests

  private static final String ANSWER = "test.Texts/Answer";
  private static final String REPEAT = "test.Texts/Repeat";

  private static byte[] message(String text) {
    return message(0, StringValue.of(text).toByteArray());
  }

  private static byte[] message(int flags, byte[] content) {
    return ByteBuffer.allocate(5 + content.length)
        .put((byte) flags)
        .putInt(content.length)
        .put(content)
        .array();
  }

  private static byte[] zipped(byte[] content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static byte[][] bytes(byte[] message) {
    byte[][] parts = new byte[message.length][];
    Arrays.setAll(parts, i -> new byte[] {message[i]});
    return parts;
  }

  /// Returns what both ports have answered.
  private static List<String> same(Function<FrameClient, List<String>> request) {
    List<String> expected = request.apply(toUsual);
    assertThat(request.apply(toPort)).isEqualTo(expected);
    return expected;
  }

  private static List<String> same(Http2Headers headers, byte[]... parts) {
    return same(client -> client.send(headers, 0, parts));
  }

  private static List<String> same(String method, byte[]... parts) {
    return same(FrameClient.call(method), parts);
  }

  @Test
  void an_answer_has_headers_and_trailers() {
    assertThat(same(ANSWER, message("a"))).hasSize(3).last().isEqualTo("[grpc-status: 0]");
    same(ANSWER, message(""));
  }

  @Test
  void errors_have_escaped_texts_and_binary_trailers() {
    assertThat(same(ANSWER, message("fail")))
        .singleElement()
        .asString()
        .contains("grpc-message: 100 %25 %C3%B6%0A\"x\"", "grpc-status-details-bin: Af8A");
  }

  @Test
  void defects_of_handlers_are_errors() {
    same(ANSWER, message("throw"));
    same(ANSWER, message("status"));
  }

  @Test
  void unknown_methods_are_unimplemented() {
    assertThat(same("test.Texts/Other", message("a")).getFirst()).contains("grpc-status: 12");
    same("other/Answer", message("a"));
    same("", message("a"));
  }

  @Test
  void calls_with_another_method_or_path_are_refused() {
    same(FrameClient.call(ANSWER).method("GET"), message("a"));
    same(FrameClient.call(ANSWER).path("answer"), message("a"));
    same(FrameClient.call(ANSWER).set("content-type", "application/grpc+proto"), message("a"));
  }

  /// gRPC's own server refuses them.
  @Test
  void other_requests_on_the_same_connection_are_those_of_pages() {
    Http2Headers untyped = FrameClient.call(ANSWER);
    untyped.remove("content-type");
    for (Http2Headers page :
        List.of(untyped, FrameClient.call(ANSWER).set("content-type", "application/grpcx"))) {
      assertThat(toPort.send(page, 0, message("a")).getFirst()).contains(":status: 404");
      same(ANSWER, message("a"));
    }
    assertThat(toPort.send(untyped.method("HEAD"), 0))
        .singleElement()
        .asString()
        .contains("content-length: 19");
  }

  @Test
  void messages_may_arrive_in_any_parts_and_with_padding() {
    same(ANSWER, bytes(message("in many parts")));
    same(ANSWER, new byte[0], message("a"), new byte[0]);
    same(client -> client.send(FrameClient.call(ANSWER), 200, message("padded")));
    same(client -> client.send(FrameClient.call(REPEAT), 3, bytes(message("padded"))));
    same(ANSWER, message("x".repeat(50_000)));
  }

  @Test
  void long_headers_arrive_in_several_frames() {
    same(FrameClient.call(ANSWER).set("x", "y".repeat(40_000)), message("a"));
    same(FrameClient.call(ANSWER).set("x", "y".repeat(150_000)), message("a"));
    same(ANSWER, message("the connection is still usable"));
  }

  @Test
  void compressed_messages_are_read() {
    byte[] content = StringValue.of("compressed").toByteArray();
    Http2Headers gzip = FrameClient.call(ANSWER).set("grpc-encoding", "gzip");
    assertThat(same(gzip, message(1, zipped(content)))).hasSize(3);
    same(gzip, message(0, content));
    same(gzip, message(1, content));
    same(gzip, message(1, zipped(new byte[2 * MESSAGE_BYTES_MAX])));
    same(ANSWER, message(1, zipped(content)));
    same(FrameClient.call(ANSWER).set("grpc-encoding", "identity"), message(0, content));
    same(FrameClient.call(ANSWER).set("grpc-encoding", "identity"), message(1, content));
    assertThat(
            toPort.send(
                FrameClient.call(ANSWER).set("grpc-encoding", "other"), 0, message(1, content)))
        .singleElement()
        .asString()
        .contains("grpc-status: 12", "grpc-accept-encoding: gzip");
  }

  @Test
  void invalid_messages_are_errors() {
    same(ANSWER, message(2, new byte[3]));
    same(ANSWER, message(0, new byte[] {10, 100}));
    assertThat(
            toPort.send(
                FrameClient.call(ANSWER),
                0,
                Arrays.copyOf(message("x".repeat(MESSAGE_BYTES_MAX)), 5)))
        .singleElement()
        .asString()
        .contains("grpc-status: 8", "larger than max", "quorate-executed: no");
    same(ANSWER, Arrays.copyOf(message("incomplete"), 8));
    same(ANSWER, Arrays.copyOf(message("incomplete"), 3));
    same(ANSWER, new byte[0]);
    same(ANSWER);
    same(REPEAT, message(2, new byte[3]));
    same(REPEAT, join(message("a"), message(0, new byte[] {10, 100})));
  }

  /// gRPC's own server only resets the stream.
  @Test
  void two_requests_instead_of_one_are_an_error() {
    assertThat(toPort.send(FrameClient.call(ANSWER), 0, join(message("a"), message("b"))))
        .singleElement()
        .asString()
        .contains("grpc-message: Too many requests, grpc-status: 13");
  }

  @Test
  void streams_have_any_number_of_messages() {
    same(REPEAT);
    same(REPEAT, join(message("a"), message("b")), message("c"));
    same(REPEAT, message("a"), message("end"));
    List<byte[]> many = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      many.add(message("message " + i));
    }
    same(REPEAT, many.toArray(byte[][]::new));
    same("test.Texts/Count", message("0"));
    same("test.Texts/Count", message("5000"));
  }

  @Test
  void calls_end_at_their_deadline() {
    same(FrameClient.call(ANSWER).set("grpc-timeout", "20m"), message("wait"));
    same(FrameClient.call(ANSWER).set("grpc-timeout", "10S"), message("a"));
    same(FrameClient.call(ANSWER).set("grpc-timeout", "soon"), message("a"));
  }

  // ---- connections

  /// The client can send as much as the server's window allows, and other calls go on.
  @Test
  void a_stream_whose_requests_wait_does_not_hold_up_others() {
    for (FrameClient client : List.of(toUsual, toPort)) {
      byte[][] parts = new byte[100][];
      Arrays.fill(parts, message("x".repeat(50_000)));
      CompletableFuture<List<String>> held =
          client.begin(FrameClient.call("test.Texts/Hold"), 0, parts);
      for (int i = 0; i < 50; i++) {
        assertThat(client.send(FrameClient.call(ANSWER), 0, message("x".repeat(50_000))))
            .hasSize(3);
      }
      assertThat(held).isNotDone();
    }
    assertThat(heldRequests).containsExactly("x".repeat(50_000), "x".repeat(50_000));
  }

  private static void sameEnd(Consumer<FrameClient> action) {
    List<List<String>> ends = new ArrayList<>();
    for (SocketAddress server : List.of(usual.getListenSockets().getFirst(), address)) {
      try (FrameClient client = new FrameClient(LOOPS, server)) {
        action.accept(client);
        ends.add(client.untilEnd());
      }
    }
    assertThat(ends.get(1)).isEqualTo(ends.get(0)).isNotEmpty();
  }

  @Test
  void too_many_pings_end_a_connection() {
    sameEnd(client -> {
      client.send(FrameClient.call(ANSWER), 0, message("a"));
      client.pingUntilEnd();
    });
  }

  /// The client may repeat calls after the last one that the server names, so it must name all that
  /// it has received.
  @Test
  void a_closing_port_finishes_its_calls_and_names_the_last_one() throws Exception {
    Server closing = openUsual();
    InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort());
    ClientPort closingPort = openPort(free);
    try (FrameClient first = new FrameClient(LOOPS, closing.getListenSockets().getFirst());
        FrameClient second = new FrameClient(LOOPS, free)) {
      for (FrameClient client : List.of(first, second)) {
        client.send(FrameClient.call(ANSWER), 0, message("a"));
        client.begin(FrameClient.call(ANSWER), 0, message("wait a moment"));
        client.send(FrameClient.call(ANSWER), 0, message("a"));
      }
      closing.shutdown();
      closingPort.drain();
      waiting.forEach(client -> {
        client.onNext(StringValue.of("at last"));
        client.onCompleted();
      });
      assertThat(second.untilEnd())
          .isEqualTo(first.untilEnd())
          .containsExactly(
              "go away after 2147483647: 0 app_requested", "go away after 7: 0 app_requested");
    } finally {
      closingPort.close();
    }
  }
}
