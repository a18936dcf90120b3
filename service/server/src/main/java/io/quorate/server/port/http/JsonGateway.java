package io.quorate.server.port.http;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.JsonText;
import io.quorate.grpc.CallCounter;
import io.quorate.grpc.ErrorText;
import io.quorate.grpc.LongAnswer;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.JsonEncoder;
import io.quorate.server.base.rpc.PartEncoder;
import io.quorate.server.base.rpc.QueueKeys;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestParser;
import io.quorate.server.base.rpc.TextParts;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.Api;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.CallMetadata;
import io.quorate.server.call.Handler;
import io.quorate.server.call.InvalidMetadataException;
import io.quorate.server.call.StreamCall;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.port.http.JsonReader.MalformedJsonException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Provides the API as JSON over HTTP for clients without gRPC. It uses etcd's paths and errors,
/// and the JSON mapping of protocol buffers with the field names of the `.proto` files.
/// `Content-Type` is ignored. Headers take the place of [metadata][GatewayMetadata].
///
/// One generic handler serves all methods that have [paths][ApiMethod#paths].
public final class JsonGateway {

  private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

  /// Upper bound for the memory of a member of an object or array, not counting its content.
  private static final int MEMBER_BYTES = 64;

  /// The limit for connections allows for so much in each request.
  private static final int FREE_BYTES = 4 << 10;

  /// Memory for writing a short answer as JSON, as a multiple of the size of its message. A long
  /// value exists as a copy, as base64 and as a part of the text.
  private static final int ANSWER_FACTOR = 5;

  /// Longer responses with keys are sent in parts, so that no large message waits to be converted.
  private static final int SHORT_BYTES_MAX = 32 << 10;

  private static final Status ANSWER_TOO_LARGE =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "quorate: the request was executed, but the answer is too large for JSON; use gRPC");
  static final Status REQUEST_TOO_LARGE =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "quorate: not enough memory to read this JSON request");

  /// As in etcd, certificates do not name users here, and clients that expect it are told so.
  private static final Response NAMED_BY_CERTIFICATE =
      Response.text(
          HttpResponseStatus.BAD_REQUEST,
          "CommonName of client sending a request against gateway will be ignored and not used as"
              + " expected\n");

  private final Api api;
  private final CallCounter counter;
  private final JsonTasks tasks;
  private final BooleanSupplier requiresUsers;

  /// @param workers convert JSON
  /// @param messageBytesMax the length of the longest request
  /// @param requiresUsers whether clients must log in
  public JsonGateway(
      Api api,
      CallCounter counter,
      WorkerThreads workers,
      int messageBytesMax,
      BooleanSupplier requiresUsers) {
    this.api = api;
    this.counter = counter;
    this.tasks = new JsonTasks(workers, (long) ANSWER_FACTOR * messageBytesMax);
    this.requiresUsers = requiresUsers;
  }

  /// Creates a page for each path of each method.
  public List<Page> pages() {
    List<Page> pages = new ArrayList<>();
    for (ApiMethod<?, ?> method : api.methods()) {
      RequestHandler handler = handler(method);
      boolean takesStreams = method.handler() instanceof Handler.Streaming<?, ?>;
      for (String path : method.paths()) {
        PREFIXES.forEach(
            prefix -> pages.add(new Page(prefix + path, HttpMethod.POST, takesStreams, handler)));
      }
    }
    return pages;
  }

  private <Q, A> RequestHandler handler(ApiMethod<Q, A> method) {
    Message prototype = RequestParser.prototype(method.descriptor());
    return (request, reply) -> {
      if (request.certificate().isPresent() && requiresUsers.getAsBoolean()) {
        reply.accept(NAMED_BY_CERTIFICATE);
        return;
      }
      tasks.parse(
          request.body(),
          status -> fail(status, reply),
          () -> {
            try {
              CallHead head = head(method, request, reply);
              switch (method.handler()) {
                case Handler.Unary<Q, A> _ -> call(method, head, prototype, request, reply);
                case Handler.Streaming<Q, A> stream ->
                    open(method, head, stream.message(), request, reply);
              }
            } catch (InvalidMetadataException e) {
              fail(e.status(), reply);
            }
          });
    };
  }

  /// Memory for parsing a request in addition to its body: a copy of the body, and the message. A
  /// message with many small elements takes far more memory than its text.
  static long bytesToRead(Bytes body) {
    return 2L * body.length() + elementBytes(body);
  }

  /// A stream can also consist of `null`, again and again without a comma.
  private static long elementBytes(Bytes body) {
    int members = 0;
    for (int i = 0; i < body.length(); i++) {
      byte letter = body.at(i);
      if (letter == '{' || letter == ',' || (letter <= ' ' && i > 0 && body.at(i - 1) == 'l')) {
        members++;
      }
    }
    return (long) members * MEMBER_BYTES;
  }

  private <Q, A> void call(
      ApiMethod<Q, A> method, CallHead head, Message prototype, Request request, Responder reply) {
    if (!claim(elementBytes(request.body()), reply)) {
      return;
    }
    Message.Builder builder = prototype.newBuilderForType();
    try {
      JsonRequests.read(request.body().toArray(), builder);
    } catch (MalformedJsonException e) {
      fail(Status.INVALID_ARGUMENT.withDescription(e.getMessage()), reply);
      return;
    }
    @SuppressWarnings("unchecked") // the prototype has the type of the request
    Q message = (Q) builder.build();
    if (claim(QueueKeys.bytesFor(message), reply)) {
      begin(new UnaryCall<>(method, head, message, replyTo(reply)));
    }
  }

  private void begin(Call<?, ?> call) {
    CountedCall.count(call, counter);
    api.begin(call);
  }

  /// Charges the connection for memory beside the text of its request, or refuses the request.
  private static boolean claim(long bytes, Responder reply) {
    boolean hasRoom = bytes <= FREE_BYTES || reply.claim(bytes);
    if (!hasRoom) {
      fail(Errors.of(Reason.OVERLOADED), reply);
    }
    return hasRoom;
  }

  private CallHead head(ApiMethod<?, ?> method, Request request, Responder reply)
      throws InvalidMetadataException {
    CallMetadata metadata = new CallMetadata(method, GatewayMetadata.of(request.headers()));
    reply.addHeaders(headers -> GatewayMetadata.addTo(headers, metadata));
    return api.head(
        new Api.Connection(reply.clientAddress(), request.certificate(), request.address()),
        metadata);
  }

  /// Executes all requests in the body, one after the other, and streams the answers. The client
  /// may still be writing the body.
  private <Q, A> void open(
      ApiMethod<Q, A> method,
      CallHead head,
      Function<A, Message> message,
      Request request,
      Responder reply) {
    Message prototype = RequestParser.prototype(method.descriptor());
    Queue<Q> requests;
    try {
      requests = StreamedRequests.requests(request.body(), prototype);
    } catch (MalformedJsonException e) {
      fail(Status.INVALID_ARGUMENT.withDescription(e.getMessage()), reply);
      return;
    }
    JsonStream<A> answers = new JsonStream<>(reply, message);
    reply.onClose(answers::clientLeft); // the first answer may never come
    StreamCall<Q, A> call = new StreamCall<>(method, head, answers);
    begin(call);
    answers.begin(call.requests());
    new StreamedRequests<>(call.requests(), prototype, reply, tasks)
        .begin(requests, request.body());
  }

  private <A> Reply<A> replyTo(Responder reply) {
    Consumer<Status> failed = status -> fail(status, reply);
    return new Reply<>() {
      @Override
      public void answer(A answer) {
        Message message = (Message) answer;
        tasks.run(
            (long) ANSWER_FACTOR * message.getSerializedSize(),
            ANSWER_TOO_LARGE,
            failed,
            () -> succeed(message, reply));
      }

      @Override
      public int shortBytesMax() {
        return SHORT_BYTES_MAX;
      }

      @Override
      public @Nullable PartEncoder newPartEncoder() {
        return reply.takesLongAnswers() ? new JsonEncoder() : null;
      }

      @Override
      public void answerInParts(LongAnswer answer) {
        reply.sendInParts(answer);
      }

      @Override
      public void fail(Status status) {
        tasks.run(0, status, failed, () -> failed.accept(status));
      }

      @Override
      public void assignTo(String keyspace) {
        reply.assignTo(keyspace);
      }

      @Override
      public Object client() {
        return reply.connection();
      }

      @Override
      public void drop() {
        reply.drop();
      }

      @Override
      public boolean isAbandoned() {
        return reply.isClosed();
      }

      @Override
      public void onAbandon(Runnable action) {
        reply.drop(); // the action will drop the request
        reply.onClose(action);
      }
    };
  }

  private static void succeed(Message answer, Consumer<Response> reply) {
    reply.accept(Response.json(HttpResponseStatus.OK, text("", answer, "")));
  }

  /// Writes a message as JSON.
  static List<Bytes> text(String before, Message message, String after) {
    TextParts text = new TextParts();
    try (Writer writer = new BufferedWriter(new OutputStreamWriter(text, StandardCharsets.UTF_8))) {
      writer.write(before);
      JsonEncoder.PRINTER.appendTo(message, writer);
      writer.write(after);
    } catch (IOException e) {
      throw new IllegalStateException("cannot convert a message to JSON", e);
    }
    return text.parts();
  }

  static void fail(Status status, Consumer<Response> reply) {
    String description = status.getDescription();
    reply.accept(
        error(
            httpStatus(status),
            status.getCode(),
            description == null ? status.getCode().name() : ErrorText.shortened(description)));
  }

  /// The field `error` repeats `message`, for clients of etcd up to 3.5.
  private static Response error(HttpResponseStatus status, Status.Code code, String message) {
    JsonText body =
        JsonText.object()
            .with("error", message)
            .with("message", message)
            .with("code", code.value());
    return Response.json(status, body.toString());
  }

  /// Whether the path is one of the API, even if no method has it.
  static boolean isInApi(String path) {
    return PREFIXES.stream().anyMatch(path::startsWith);
  }

  /// The response to a request that no method receives.
  static Response refusal(HttpResponseStatus status) {
    Status.Code code =
        switch (status.code()) {
          case 404 -> Status.Code.NOT_FOUND;
          case 405 -> Status.Code.UNIMPLEMENTED;
          case 413 -> Status.Code.RESOURCE_EXHAUSTED;
          case 503 -> Status.Code.UNAVAILABLE;
          default -> Status.Code.INVALID_ARGUMENT;
        };
    String hint = status.code() == 413 ? "; the server's --max-request-bytes sets the limit" : "";
    return error(status, code, status.reasonPhrase() + hint);
  }

  static HttpResponseStatus httpStatus(Status status) {
    return switch (status.getCode()) {
      case OK -> HttpResponseStatus.OK;
      case CANCELLED -> HttpResponseStatus.valueOf(499, "Client Closed Request");
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
    };
  }
}
