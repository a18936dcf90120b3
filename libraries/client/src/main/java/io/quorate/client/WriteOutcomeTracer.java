package io.quorate.client;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;

/// Decides whether a failed write may have had an effect. It traces whether gRPC handed the request
/// to a connection. If not, the write has certainly failed, whatever the status.
///
/// Each call needs its own instance.
final class WriteOutcomeTracer extends ClientStreamTracer.Factory {
  private static final String READS_TOO_MUCH = "quorate: the request reads too much";

  private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";

  /// In the trailers of an error of Quorate: `no` if the write has certainly had no effect.
  private static final Metadata.Key<String> EXECUTED =
      Metadata.Key.of("quorate-executed", Metadata.ASCII_STRING_MARSHALLER);

  private volatile boolean handedToConnection;
  private volatile boolean refusedForSure;

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes transport, Metadata unused) {
        handedToConnection = true;
      }

      @Override
      public void inboundTrailers(Metadata trailers) {
        refusedForSure = "no".equals(trailers.get(EXECUTED));
      }
    };
  }

  /// Whether the request may have left this process.
  boolean isSent() {
    return handedToConnection;
  }

  <T> Outcome<T> of(Status status) {
    var failure = Failure.of(status);
    return !handedToConnection || refusedForSure || refused(status)
        ? new Outcome.Failed<>(failure)
        : new Outcome.Unknown<>(failure);
  }

  /// Whether the server answers this code before it proposes a write, or instead of executing it.
  /// After a lost leader, a timeout, a cancellation or a lost connection the outcome is unknown.
  private static boolean refused(Status status) {
    return switch (status.getCode()) {
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          UNAUTHENTICATED ->
          true;
      case RESOURCE_EXHAUSTED -> isTooLarge(status) || fromServer(status);
      case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
          false;
    };
  }

  /// Whether the request is larger than the server accepts. Clients accept answers of any size.
  static boolean isTooLarge(Status status) {
    return Failure.of(status).reason() == Failure.Reason.REQUEST_TOO_LARGE;
  }

  /// Whether the store is full. It is full on every node then.
  static boolean hasNoSpace(Status status) {
    return Failure.of(status).reason() == Failure.Reason.NO_SPACE;
  }

  /// Another error of Quorate with this code says that the write was executed. etcd may have
  /// executed the write that finds its space exceeded.
  private static boolean fromServer(Status status) {
    var description = String.valueOf(status.getDescription());
    if (description.equals(NO_SPACE)) {
      return false;
    }
    return description.startsWith("etcdserver: ") || description.startsWith(READS_TOO_MUCH);
  }
}
