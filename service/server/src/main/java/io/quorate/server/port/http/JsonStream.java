package io.quorate.server.port.http;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.JsonText;
import io.quorate.grpc.ErrorText;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.Requests;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The answers of a streaming method as JSON: one object in a line for each. As in etcd, an error
/// before the first answer is an HTTP error, and a later one is the last line.
final class JsonStream<A> implements Answers<A> {
  private static final Logger LOG = LoggerFactory.getLogger(JsonStream.class);

  private final Responder responder;
  private final Function<A, Message> message;
  private volatile @Nullable Requests<?> requests;
  private volatile boolean hasEnded;
  private volatile boolean hasClientLeft;

  // Used by one thread at a time, like all answers.
  private @Nullable ResponseStream stream;

  JsonStream(Responder responder, Function<A, Message> message) {
    this.responder = responder;
    this.message = message;
  }

  /// Sets the call to notify when the client is ready or has gone.
  void begin(Requests<?> call) {
    requests = call;
    if (hasEnded || hasClientLeft) {
      call.cancel();
    }
  }

  /// Cancels the call, also one that has not begun yet.
  void clientLeft() {
    if (!hasClientLeft) {
      hasClientLeft = true;
      Optional.ofNullable(requests).ifPresent(Requests::cancel);
    }
  }

  private ResponseStream stream() {
    ResponseStream known = stream;
    if (known == null) {
      known =
          responder.stream(
              () -> Optional.ofNullable(requests).ifPresent(Requests::ready), this::clientLeft);
      stream = known;
    }
    return known;
  }

  @Override
  public boolean isReady() {
    return stream().isReady();
  }

  @Override
  public void assignTo(String keyspace) {
    responder.assignTo(keyspace);
  }

  @Override
  public boolean hold(long bytes, boolean isAssured) {
    return responder.hold(bytes, isAssured);
  }

  @Override
  public void send(A answer) {
    if (hasEnded) {
      return;
    }
    try {
      JsonGateway.text("{\"result\":", message.apply(answer), "}\n").forEach(stream()::send);
    } catch (RuntimeException | Error e) {
      LOG.error("failed to send an answer: {}", e.toString(), e);
      fail(Errors.unanswered(e));
    }
  }

  @Override
  public void end() {
    end(() -> stream().end());
  }

  @Override
  public void fail(Status status) {
    end(() -> {
      if (stream == null) {
        JsonGateway.fail(status, responder);
      } else {
        stream.send(Bytes.utf8(error(status)));
        stream.end();
      }
    });
  }

  private void end(Runnable action) {
    if (!hasEnded) {
      hasEnded = true;
      try {
        action.run();
      } catch (RuntimeException | Error e) {
        LOG.error("failed to end a response: {}", e.toString(), e);
      }
      Optional.ofNullable(requests).ifPresent(Requests::cancel);
    }
  }

  /// Clients of different versions of etcd read different fields.
  private static String error(Status status) {
    HttpResponseStatus http = JsonGateway.httpStatus(status);
    String description = status.getDescription();
    int code = status.getCode().value();
    JsonText error =
        JsonText.object()
            .with("code", code)
            .with(
                "message",
                description == null ? status.getCode().name() : ErrorText.shortened(description))
            .with("grpc_code", code)
            .with("http_code", http.code())
            .with("http_status", http.reasonPhrase());
    return JsonText.object().with("error", error) + "\n";
  }
}
