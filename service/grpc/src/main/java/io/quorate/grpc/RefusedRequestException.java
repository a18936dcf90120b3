package io.quorate.grpc;

import io.grpc.Status;

/// A marshaller does not parse a request. Its call ends with the status.
public final class RefusedRequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Status status;

  public RefusedRequestException(Status status) {
    super(status.getDescription(), null, false, false);
    this.status = status;
  }

  public Status status() {
    return status;
  }
}
