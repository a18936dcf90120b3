package io.quorate.app.extreme;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.app.extreme.Burst.Manner;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;

/// Sends bursts over gRPC.
final class GrpcSender {
  private static final int CONNECTIONS_MAX = 8;

  /// Passes on what was compressed once for all copies.
  private static final class Compressed implements Compressor {
    @Override
    public String getMessageEncoding() {
      return "gzip";
    }

    @Override
    public OutputStream compress(OutputStream out) {
      return out;
    }
  }

  /// Sends bytes as they are, and ignores responses.
  private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      class Known extends ByteArrayInputStream implements KnownLength {
        Known() {
          super(message);
        }
      }
      return new Known();
    }

    @Override
    public byte[] parse(InputStream response) {
      return new byte[0];
    }
  }

  private static final class Call extends ClientCall.Listener<byte[]> {
    final ClientCall<byte[], byte[]> client;
    final CompletableFuture<Status> end = new CompletableFuture<>();

    Call(ClientCall<byte[], byte[]> client) {
      this.client = client;
    }

    boolean isSent() {
      return end.isDone() || client.isReady();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }

  private GrpcSender() {}

  static byte[] gzip(byte[] message) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(message);
    }
    return bytes.toByteArray();
  }

  /// Returns the codes with which the calls have ended.
  static List<String> send(Burst burst, boolean isCompressed, Map<String, String> headers) {
    List<ManagedChannel> channels = new ArrayList<>();
    try {
      while (channels.size() < Math.min(burst.atOnce(), CONNECTIONS_MAX)) {
        channels.add(connect(burst));
      }
      List<Call> calls = new ArrayList<>();
      while (calls.size() < burst.copies()) {
        List<Call> wave = new ArrayList<>();
        while (wave.size() < Math.min(burst.atOnce(), burst.copies() - calls.size())) {
          wave.add(
              begin(channels.get(wave.size() % channels.size()), burst, isCompressed, headers));
        }
        complete(wave, channels, burst);
        calls.addAll(wave);
      }
      List<String> codes = calls.stream().map(call -> call.end.join().getCode().name()).toList();
      assertThat(codes).doesNotContain(Status.Code.DEADLINE_EXCEEDED.name());
      return codes;
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  private static void complete(List<Call> calls, List<ManagedChannel> channels, Burst burst) {
    if (burst.manner() != Manner.WAITING) {
      boolean areSent;
      do {
        areSent = calls.stream().allMatch(Call::isSent);
        channels.forEach(GrpcSender::awaitReceived);
      } while (!areSent);
    }
    calls.forEach(call -> call.client.halfClose());
    if (burst.manner() == Manner.LEAVING) {
      channels.forEach(GrpcSender::awaitReceived);
    } else {
      var ends =
          CompletableFuture.allOf(
              calls.stream().map(call -> call.end).toArray(CompletableFuture<?>[]::new));
      (Burst.canLast(burst.target())
              ? ends.completeOnTimeout(null, Burst.STAY.toMillis(), MILLISECONDS)
              : ends)
          .join();
    }
    calls.forEach(call -> call.client.cancel("the client leaves", null));
  }

  private static ManagedChannel connect(Burst burst) {
    CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
    compressors.register(new Compressed());
    return NettyChannelBuilder.forAddress("127.0.0.1", burst.server().endpoint().port())
        .usePlaintext()
        .disableRetry()
        .compressorRegistry(compressors)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private static Call begin(
      ManagedChannel channel, Burst burst, boolean isCompressed, Map<String, String> headers) {
    Metadata metadata = new Metadata();
    headers.forEach((name, value) ->
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    Call call = start(channel, burst.target(), isCompressed, metadata);
    call.client.sendMessage(burst.request().bytes());
    return call;
  }

  /// The server reads a connection in order, so it has the earlier requests when it answers.
  private static void awaitReceived(ManagedChannel channel) {
    Call check = start(channel, "grpc.health.v1.Health/Check", false, new Metadata());
    check.client.sendMessage(new byte[0]);
    check.client.halfClose();
    assertThat(check.end.join().getCode()).isNotEqualTo(Status.Code.DEADLINE_EXCEEDED);
  }

  private static Call start(
      ManagedChannel channel, String name, boolean isCompressed, Metadata metadata) {
    MethodDescriptor<byte[], byte[]> method =
        MethodDescriptor.newBuilder(new Raw(), new Raw())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(name)
            .build();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(Burst.TIMEOUT);
    Call call =
        new Call(channel.newCall(method, isCompressed ? options.withCompression("gzip") : options));
    call.client.start(call, metadata);
    call.client.request(Integer.MAX_VALUE);
    return call;
  }
}
