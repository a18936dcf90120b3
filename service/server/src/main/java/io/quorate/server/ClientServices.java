package io.quorate.server;

import static java.util.stream.Collectors.groupingBy;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.quorate.server.activity.CallRecorder;
import io.quorate.server.audit.CallAudit;
import io.quorate.server.etcd.HealthService;
import io.quorate.server.etcd.WatchService;
import io.quorate.server.forward.ForwardedService;
import io.quorate.server.forward.Forwarder;
import io.quorate.server.forward.ForwardingParts;
import io.quorate.server.guard.Alarms;
import io.quorate.server.guard.MethodGuard;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.metadata.OpenStreams;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.quorate.NodeEventService;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.BoundedMarshaller;
import io.quorate.server.rpc.RequestParser;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.UnaryMethod;
import io.quorate.server.rpc.WorkerThreads;
import io.quorate.server.tenant.Bindings;
import io.quorate.server.tenant.Boundary;
import io.quorate.server.tenant.KeyspaceProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// All gRPC services of the server: those of etcd, and Quorate's own. They are independent of the
/// transport: both gRPC and the JSON gateway use them. gRPC answers calls to unknown services with
/// `UNIMPLEMENTED`.
final class ClientServices {
  private final List<ApiMethod> methods;
  private final NodeEventService events;
  private final WatchService watches;
  private final OpenStreams streams;
  private final Forwarder forwarder;
  private final Bindings bindings;
  private final KeyspaceProbe probe;
  private final ForwardedService forwarded;
  private final int requestBytesMax;
  private final WorkerThreads workers;

  /// @param methods those of all services, without checks
  ClientServices(
      List<ApiMethod> methods,
      MethodGuard guard,
      CallAudit audit,
      Alarms alarms,
      OpenStreams streams,
      KeyspaceSelector selector,
      ForwardingParts forwarding,
      NodeEventService events,
      WatchService watches,
      CallRecorder recorder,
      int requestBytesMax,
      WorkerThreads workers) {
    this.streams = streams;
    List<ApiMethod> local = methods.stream().map(this::closeable).map(guard::guard).toList();
    var localProbe = KeyspaceProbe.method(selector, alarms);
    this.forwarder = new Forwarder(forwarding);
    ApiMethod leaseCheck = guard.routeLeaseChecks(forwarder::routeUnary);
    this.forwarded =
        new ForwardedService(
            forwarding, Stream.concat(local.stream(), Stream.of(localProbe, leaseCheck)).toList());
    this.probe = new KeyspaceProbe(forwarder.routeUnary(localProbe));
    this.bindings = new Bindings(forwarding.users(), forwarding.logins());
    this.methods =
        local.stream()
            .map(method -> selector.needsReplica(method) ? forwarder.route(method) : method)
            .map(method -> recorder.around(method, selector.needsReplica(method)))
            .map(method -> Boundary.around(method, bindings))
            .map(audit::around)
            .toList();
    this.events = events;
    this.watches = watches;
    this.requestBytesMax = requestBytesMax;
    this.workers = workers;
  }

  private ApiMethod closeable(ApiMethod method) {
    return switch (method) {
      case UnaryMethod<?, ?> unary -> unary;
      case StreamMethod<?, ?> stream -> streams.of(stream);
    };
  }

  /// etcd's `Watch` service.
  WatchService watches() {
    return watches;
  }

  Bindings bindings() {
    return bindings;
  }

  KeyspaceProbe probe() {
    return probe;
  }

  /// The open calls with streams.
  OpenStreams streams() {
    return streams;
  }

  /// Ends all open calls, and later ones at once.
  void stop() {
    forwarder.stop();
    forwarded.stop();
    events.close();
    streams.stop();
    watches.stop();
    workers.stopPasswords();
  }

  /// Waits, after [#stop], for the calls that other members have forwarded.
  void drainForwarded() {
    forwarded.awaitDrained();
  }

  MetricSource forwardingMetrics() {
    return forwarder.metrics();
  }

  /// All methods.
  List<ApiMethod> methods() {
    return methods;
  }

  /// All services for a gRPC server, including the health service.
  List<ServerServiceDefinition> overGrpc(RequestParser.Limits limits) {
    List<ServerMethodDefinition<?, ?>> all = new ArrayList<>();
    methods.forEach(method -> all.add(method.overGrpc()));
    all.addAll(events.bindService().getMethods());
    all.addAll(new HealthService().bindService().getMethods());
    List<ServerServiceDefinition> definitions = new ArrayList<>();
    all.stream()
        .collect(groupingBy(method -> method.getMethodDescriptor().getServiceName()))
        .forEach((service, ofService) -> definitions.add(define(service, ofService, limits)));
    return definitions;
  }

  private ServerServiceDefinition define(
      String service, List<ServerMethodDefinition<?, ?>> ofService, RequestParser.Limits limits) {
    ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(service);
    ofService.forEach(
        method -> builder.addMethod(BoundedMarshaller.around(method, requestBytesMax, limits)));
    return builder.build();
  }
}
