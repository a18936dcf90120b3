package io.quorate.server.etcd;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.health.HealthCheckRequest;
import io.quorate.api.health.HealthCheckResponse;
import io.quorate.api.health.HealthCheckResponse.ServingStatus;
import io.quorate.api.health.HealthGrpc;

/// gRPC's standard health service. As in etcd, the only known service is the empty name, which
/// stands for the whole server and is `SERVING` while the server runs.
public final class HealthService extends HealthGrpc.HealthImplBase {
  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
    if (request.getService().isEmpty()) {
      observer.onNext(status(ServingStatus.SERVING));
      observer.onCompleted();
    } else {
      observer.onError(
          Status.NOT_FOUND
              .withDescription("unknown service " + request.getService())
              .asRuntimeException());
    }
  }

  /// Sends the current status and keeps the stream open. The status never changes while the server
  /// runs.
  @Override
  public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
    boolean known = request.getService().isEmpty();
    observer.onNext(status(known ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN));
  }

  private static HealthCheckResponse status(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
