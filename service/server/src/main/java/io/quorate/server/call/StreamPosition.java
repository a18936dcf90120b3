package io.quorate.server.call;

import io.quorate.bytes.Bytes;
import java.util.List;

/// How far a stream has come. The client's member derives it from the requests and responses that
/// pass, so it needs nothing from a replica that has failed.
///
/// Used by one thread at a time.
public interface StreamPosition<Q, A> {
  void onRequest(Q request);

  /// @return whether the client gets the response
  boolean onResponse(A response);

  /// The requests that the next replica has to execute, in their order.
  List<Q> unanswered();

  /// What the next replica's handler has to restore before these requests.
  default Bytes encode() {
    return Bytes.EMPTY;
  }

  /// False while a replica has sent only a part of what belongs together.
  default boolean isResumable() {
    return true;
  }

  /// Whether the client is better off at another member than waiting for a replica here.
  default boolean isUrgent() {
    return false;
  }

  /// The memory of this position.
  long bytes();
}
