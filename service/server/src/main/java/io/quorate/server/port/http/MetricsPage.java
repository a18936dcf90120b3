package io.quorate.server.port.http;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.rpc.OpenCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The page `/metrics` in Prometheus's text format.
public final class MetricsPage {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsPage.class);

  private final List<MetricSource> sources;
  private final Supplier<CompletableFuture<MetricSource>> ofCluster;
  private final Executor executor;

  /// @param ofCluster asks other members, while no thread waits for them
  /// @param executor collects the metrics, which may take a while
  public MetricsPage(
      List<MetricSource> sources,
      Supplier<CompletableFuture<MetricSource>> ofCluster,
      Executor executor) {
    this.ofCluster = ofCluster;
    this.sources = List.copyOf(sources);
    this.executor = executor;
  }

  public Page page() {
    return Page.get("/metrics", this::answer);
  }

  private Response response(MetricSource cluster) {
    try {
      MetricsText text = new MetricsText();
      sources.forEach(source -> source.writeTo(text));
      cluster.writeTo(text);
      return Response.of(HttpResponseStatus.OK, MetricsText.CONTENT_TYPE, text.toString());
    } catch (RuntimeException | Error e) {
      LOG.error("cannot collect the metrics", e);
      return Response.of(HttpResponseStatus.INTERNAL_SERVER_ERROR);
    }
  }

  private void answer(Request request, Responder reply) {
    OpenCall call =
        new OpenCall() {
          @Override
          public void fail(Status status) {
            reply.accept(Response.of(JsonGateway.httpStatus(status)));
          }

          @Override
          public Object client() {
            return reply.connection();
          }

          @Override
          public boolean isAbandoned() {
            return reply.isClosed();
          }
        };
    var _ =
        ofCluster
            .get()
            .thenAccept(cluster -> call.answerBy(executor, () -> reply.accept(response(cluster))));
  }
}
