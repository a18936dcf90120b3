package io.quorate.server.base.rpc;

import io.grpc.Status;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.ResponseSize;
import io.quorate.memory.Account;
import java.util.function.Function;

/// Sends a response that may contain keys: a short one as a message, a long one through a
/// [ResponseCursor].
///
/// @param message converts a response to its message
/// @param memory the keyspace's part of the account for responses
public record KvReply<A>(
    Reply<A> reply,
    Function<KvResponse, A> message,
    WorkerThreads workers,
    RequestLimits limits,
    Account memory) {
  /// Sends the response of an executed write. Takes little time, so the node's thread may call it.
  public void sendWritten(KvResponse response) {
    if (isShort(response) && !ResponseSize.hasCursor(response)) {
      reply.answer(message.apply(response));
    } else {
      reply.answerBy(
          workers.large(),
          () -> sendLong(response, HeldView.NONE, Errors.WRITTEN_BUT_ANSWER_TOO_LARGE));
    }
  }

  /// Sends the response of a read. It may read keys and values on the calling thread.
  ///
  /// @param view ends when the response does not need it any more
  public void sendRead(KvResponse response, HeldView view) {
    if (isShort(response)) {
      sendWhole(response, view);
    } else {
      sendLong(response, view, Errors.ANSWER_TOO_LARGE);
    }
  }

  private boolean isShort(KvResponse response) {
    return !ResponseSize.exceeds(
        response, Math.min(reply.shortBytesMax(), limits.answerBytesMax()));
  }

  private void sendWhole(KvResponse response, HeldView view) {
    A whole = message.apply(response);
    view.end();
    reply.answer(whole);
  }

  private void sendLong(KvResponse response, HeldView view, Status tooLarge) {
    PartEncoder encoder = reply.newPartEncoder();
    boolean isUnlimited = encoder != null && response instanceof KvResponse.Range;
    if (isUnlimited || !ResponseSize.exceeds(response, limits.answerBytesMax())) {
      if (encoder == null) {
        sendWhole(response, view);
        return;
      }
      ResponseShape shape = ResponseShape.of((KvResponse.OfOperation) response, message);
      if (encoder.fits(shape)) {
        reply.answerInParts(
            new ResponseCursor(response, shape, encoder, view, memory, workers.large()));
        return;
      }
    }
    view.end();
    reply.fail(tooLarge);
  }
}
