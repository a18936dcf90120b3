package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.quorate.grpc.GrpcConnections;
import io.quorate.grpc.GrpcLimits;
import io.quorate.grpc.GrpcMethods;
import io.quorate.memory.Account;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.port.http.HttpLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How a connection reacts to the events of its channel.
class GrpcConnectionTest {
  private static final MethodDescriptor.Marshaller<StringValue> TEXT =
      ProtoUtils.marshaller(StringValue.getDefaultInstance());

  private static final MethodDescriptor<StringValue, StringValue> WAIT =
      MethodDescriptor.newBuilder(TEXT, TEXT)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Texts/Wait")
          .build();

  private final CallCounts counts = new CallCounts(List.of(WAIT));
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private int reads;

  @BeforeEach
  void connect() {
    Duration time = Duration.ofMinutes(1);
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("test.Texts")
            .addMethod(WAIT, (_, _) -> new ServerCall.Listener<StringValue>() {})
            .build();
    channel
        .pipeline()
        .addLast(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void read(ChannelHandlerContext context) {
                reads++;
              }
            });
    new GrpcConnections(
            new GrpcMethods(List.of(service)),
            new GrpcLimits(1_000, HttpLimits.HEADER_BYTES_MAX, time, time, time, 1000, time, time),
            counts,
            _ -> Attributes.EMPTY,
            false,
            (_, _) -> {})
        .take(channel.pipeline(), new Account(1 << 20));
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void beginCall() {
    send(1, WAIT.getFullMethodName());
  }

  private void send(int calls, String method) {
    send(calls, FrameClient.call(method));
  }

  private void send(int calls, Http2Headers headers) {
    EmbeddedChannel client = new EmbeddedChannel(new ChannelOutboundHandlerAdapter());
    ChannelHandlerContext to = client.pipeline().firstContext();
    try (DefaultHttp2FrameWriter writer = new DefaultHttp2FrameWriter()) {
      var _ = to.write(Http2CodecUtil.connectionPrefaceBuf());
      var _ = writer.writeSettings(to, new Http2Settings(), to.newPromise());
      for (int i = 0; i < calls; i++) {
        var _ = writer.writeHeaders(to, 2 * i + 1, headers, 0, false, to.newPromise());
      }
    }
    client.flush();
    channel.writeInbound(client.outboundMessages().toArray());
  }

  @Test
  void requests_are_read_while_a_long_answer_fills_the_socket() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    channel.runPendingTasks();
    beginCall();
    assertThat(reads).isPositive();
  }

  @Test
  void nothing_more_is_read_while_the_client_does_not_take_many_answers() {
    channel
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext context) {}
            });
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    channel.runPendingTasks();
    send(100, "no.Such/Method");
    assertThat(reads).isZero();
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    channel.runPendingTasks();
    assertThat(reads).isPositive();
  }

  @Test
  void the_calls_of_a_broken_connection_count_as_canceled_as_in_etcd() {
    beginCall();
    channel.pipeline().fireExceptionCaught(new IOException("Connection reset"));
    MetricsText text = new MetricsText();
    counts.writeTo(text);
    assertThat(text.toString()).containsPattern("grpc_code=\"Canceled\".* 1\n");
  }

  @Test
  void a_call_whose_deadline_passes_counts_as_canceled_as_in_etcd() {
    send(1, FrameClient.call(WAIT.getFullMethodName()).add("grpc-timeout", "5S"));
    channel.advanceTimeBy(5, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    MetricsText text = new MetricsText();
    counts.writeTo(text);
    assertThat(text.toString()).containsPattern("grpc_code=\"Canceled\".* 1\n");
  }
}
