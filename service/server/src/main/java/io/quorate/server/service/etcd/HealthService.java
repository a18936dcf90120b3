package io.quorate.server.service.etcd;

import io.grpc.Status;
import io.quorate.api.health.HealthCheckRequest;
import io.quorate.api.health.HealthCheckResponse;
import io.quorate.api.health.HealthCheckResponse.ServingStatus;
import io.quorate.api.health.HealthGrpc;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.auth.Access.General;
import java.util.List;

/// gRPC's standard health service. As in etcd, the only known service is the empty name, which
/// stands for the whole server and is `SERVING` while the server runs.
final class HealthService {
  private HealthService() {}

  static List<ApiMethod<?, ?>> methods() {
    return List.of(
        new ApiMethod<>(
            HealthGrpc.getCheckMethod(),
            Reach.EVERYBODY,
            (_, _) -> General.ANYBODY,
            (_, _) -> Effect.LOCAL_REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(Handler.atMember(HealthService::check), Trait.AT_LEARNERS)),
        new ApiMethod<>(
            HealthGrpc.getWatchMethod(),
            Reach.EVERYBODY,
            (_, _) -> General.ANYBODY,
            (_, _) -> Effect.LOCAL_REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(Handler.streamAtMember(Watch::new), Trait.AT_LEARNERS)));
  }

  private static void check(HealthCheckRequest request, Reply<HealthCheckResponse> reply) {
    if (request.getService().isEmpty()) {
      reply.answer(status(ServingStatus.SERVING));
    } else {
      reply.fail(Status.NOT_FOUND.withDescription("unknown service " + request.getService()));
    }
  }

  private static HealthCheckResponse status(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  /// Sends the current status and keeps the stream open. The status never changes while the server
  /// runs.
  private static final class Watch implements Requests<HealthCheckRequest> {
    private final Answers<HealthCheckResponse> client;
    private boolean hasEnded;

    Watch(Answers<HealthCheckResponse> client) {
      this.client = client;
    }

    @Override
    public synchronized void request(HealthCheckRequest request, Runnable next) {
      if (!hasEnded) {
        boolean isKnown = request.getService().isEmpty();
        client.send(status(isKnown ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN));
      }
    }

    @Override
    public void ready() {}

    @Override
    public void end() {}

    @Override
    public synchronized void cancel() {
      hasEnded = true;
    }

    @Override
    public synchronized void fail(Status status) {
      if (!hasEnded) {
        hasEnded = true;
        client.fail(status);
      }
    }
  }
}
