package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.PlacedCluster.key;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Handler;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Sends one request of any method by one transport, and returns the first answer.
interface CallWay {
  /// @param response the default instance after an error
  /// @param metadata the entries in headers and trailers
  record Answer(Status.Code code, String error, Message response, Map<String, String> metadata) {}

  /// @param empty the default instance of the response
  Answer call(ApiMethod<?, ?> method, Message request, Message empty) throws Exception;

  static CallWay grpc(Channel channel, Map<String, String> entries) {
    return (method, request, empty) -> {
      Metadata headers = new Metadata();
      entries.forEach((name, value) -> headers.put(key(name), value));
      ClientCall<Message, Message> call =
          channel.newCall(
              MethodDescriptor.newBuilder(
                      ProtoUtils.marshaller(request), ProtoUtils.marshaller(empty))
                  .setFullMethodName(method.fullName())
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .build(),
              CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT));
      FirstAnswer first = new FirstAnswer(empty, method.handler() instanceof Handler.Streaming);
      call.start(first, headers);
      call.request(2);
      call.sendMessage(request);
      call.halfClose();
      try {
        return first.answer.get();
      } finally {
        call.cancel("one answer suffices", null);
      }
    };
  }

  final class FirstAnswer extends ClientCall.Listener<Message> {
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final Map<String, String> metadata = new TreeMap<>();
    private final boolean isStream;
    private Message response;

    private FirstAnswer(Message empty, boolean isStream) {
      this.response = empty;
      this.isStream = isStream;
    }

    @Override
    public void onHeaders(Metadata entries) {
      entries.keys().stream()
          .filter(name -> name.startsWith("quorate-"))
          .forEach(name -> metadata.put(name, entries.get(key(name))));
    }

    @Override
    public void onMessage(Message message) {
      response = message;
      if (isStream) {
        onClose(Status.OK, new Metadata());
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      onHeaders(trailers);
      String error = Objects.requireNonNullElse(status.getDescription(), "");
      answer.complete(new Answer(status.getCode(), error, response, Map.copyOf(metadata)));
    }
  }

  static CallWay json(HttpClient http, String url, Map<String, String> entries) {
    return (method, request, empty) -> {
      HttpRequest.Builder post =
          HttpRequest.newBuilder(URI.create(url + "/v3/" + method.paths().getFirst()))
              .timeout(TIMEOUT)
              .POST(BodyPublishers.ofString(JsonFormat.printer().print(request)));
      entries.forEach((name, value) -> post.header("Grpc-Metadata-" + name, value));
      HttpResponse<Stream<String>> response = http.send(post.build(), BodyHandlers.ofLines());
      Map<String, String> metadata = new TreeMap<>();
      response
          .headers()
          .map()
          .forEach((name, values) -> {
            if (name.contains("-quorate-")) {
              metadata.put(name.substring(name.indexOf("quorate-")), values.getFirst());
            }
          });
      try (Stream<String> lines = response.body()) {
        return parse(lines.findFirst().orElseThrow(), empty, metadata);
      }
    };
  }

  private static Answer parse(String line, Message empty, Map<String, String> metadata)
      throws IOException {
    Message.Builder message = empty.newBuilderForType();
    if (line.startsWith("{\"error\"")) {
      Struct.Builder parsed = Struct.newBuilder();
      JsonFormat.parser().merge(line, parsed);
      var nested = parsed.getFieldsOrThrow("error");
      Struct error = nested.hasStructValue() ? nested.getStructValue() : parsed.build();
      Status.Code code =
          Status.fromCodeValue((int) error.getFieldsOrThrow("code").getNumberValue()).getCode();
      return new Answer(code, error.getFieldsOrThrow("message").getStringValue(), empty, metadata);
    }
    JsonFormat.parser().merge(line.replaceFirst("^\\{\"result\":(.*)}$", "$1"), message);
    return new Answer(Status.Code.OK, "", message.build(), metadata);
  }
}
