package io.quorate.grpc;

import io.grpc.Context;

/// The connection of a call's client, as far as services need to know it. For streaming calls, it
/// counts the memory of answers that the client has not read. Thread-safe.
@FunctionalInterface
public interface CallConnection {
  /// That of the current call, while its handler starts it and while a request is parsed.
  Context.Key<CallConnection> KEY = Context.keyWithDefault("connection", hasReadAll -> hasReadAll);

  /// To be called after each answer, and when the client has read nearly everything.
  ///
  /// @param hasReadAll whether the client has read nearly everything that was sent so far
  /// @return whether the client keeps up, so that it may get more
  boolean update(boolean hasReadAll);

  /// Whether a handler may send a [LongAnswer].
  default boolean takesLongAnswers() {
    return false;
  }

  /// Whether a handler may send an [AnswerBatch].
  default boolean takesBatches() {
    return false;
  }

  /// Counts memory that a call holds for as long as its client wants, until the call ends.
  ///
  /// @param bytes negative to release some
  /// @param isAssured whether the bytes are within the share of the call's keyspace, and so are
  ///   never refused
  /// @return false if there is no room; nothing is counted then
  default boolean hold(long bytes, boolean isAssured) {
    return true;
  }

  /// Sets the memory of the request that is being parsed, before it is allocated. It counts until
  /// the handler asks for another request. Only for the call's marshaller.
  ///
  /// @return false if there is no room; the charge does not change then
  default boolean chargeRequest(long bytes) {
    return true;
  }

  /// The handler drops the request without an answer, because its client has left.
  default void releaseRequest() {}

  /// See [ClientAddress].
  default String address() {
    return ClientAddress.LOCAL;
  }

  /// Notes that the connection belongs to the tenant with this keyspace.
  default void assignTo(String keyspace) {}

  /// The same object for all calls of a connection.
  default Object identity() {
    return this;
  }

  /// Whether so much more can be sent without any connection being closed soon for lack of memory.
  default boolean hasRoomFor(long bytes) {
    return true;
  }

  /// Whether all clients together use more memory than they may. Some connections are being closed
  /// then.
  default boolean isMemoryExceeded() {
    return false;
  }
}
