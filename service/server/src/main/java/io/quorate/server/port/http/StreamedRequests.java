package io.quorate.server.port.http;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.port.http.JsonReader.MalformedJsonException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the requests in a body to a call, each when the one before was executed. The client may
/// still be writing the body.
///
/// @param <Q> the requests
final class StreamedRequests<Q> {
  private static final Logger LOG = LoggerFactory.getLogger(StreamedRequests.class);

  private final Requests<Q> call;
  private final Message prototype;
  private final Responder reply;
  private final JsonTasks tasks;

  /// Those that have arrived. Used by the thread that passes on requests.
  private final Queue<Q> arrived = new ArrayDeque<>();

  /// The memory that is counted for them, until the last one is executed.
  private long heldBytes;

  /// How many requests the call has asked for. Many calls execute a request at once and ask for the
  /// next one meanwhile, so requests are passed on in a loop: a body can have more of them than the
  /// stack has room for.
  private final AtomicInteger wanted = new AtomicInteger();

  /// @param prototype has the type of the requests
  /// @param tasks parse more of the body
  StreamedRequests(Requests<Q> call, Message prototype, Responder reply, JsonTasks tasks) {
    this.call = call;
    this.prototype = prototype;
    this.reply = reply;
    this.tasks = tasks;
  }

  /// Passes on the requests in a part of the body, and then the others.
  ///
  /// @param text that part
  void begin(Queue<Q> first, Bytes text) {
    long bytes = JsonGateway.bytesToRead(text);
    if (reply.hold(bytes, false)) {
      heldBytes = bytes;
      arrived.addAll(first);
      passNext();
    } else {
      call.fail(JsonGateway.REQUEST_TOO_LARGE);
    }
  }

  private void passNext() {
    if (wanted.getAndIncrement() == 0) {
      do {
        pass();
      } while (wanted.decrementAndGet() > 0);
    }
  }

  /// The client may have received answers, so only the call can tell it of a failure.
  private void pass() {
    try {
      if (arrived.isEmpty()) {
        var _ = reply.hold(-heldBytes, false);
        heldBytes = 0;
        reply.readOn(next -> next.ifPresentOrElse(this::readLater, call::end));
      } else {
        call.request(arrived.remove(), this::passNext);
      }
    } catch (RuntimeException | Error e) {
      LOG.error("failed to execute a request: {}", e.toString(), e);
      call.fail(Errors.unanswered(e));
    }
  }

  private void readLater(Bytes text) {
    tasks.parse(text, call::fail, () -> read(text));
  }

  private void read(Bytes text) {
    try {
      begin(requests(text, prototype), text);
    } catch (MalformedJsonException e) {
      call.fail(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
    }
  }

  /// The requests in a text.
  ///
  /// @param prototype has their type
  static <Q> Queue<Q> requests(Bytes text, Message prototype) throws MalformedJsonException {
    Queue<Q> requests = new ArrayDeque<>();
    for (Message message : JsonRequests.readAll(text.toArray(), prototype)) {
      @SuppressWarnings("unchecked") // the prototype has the type of the request
      Q typed = (Q) message;
      requests.add(typed);
    }
    return requests;
  }
}
