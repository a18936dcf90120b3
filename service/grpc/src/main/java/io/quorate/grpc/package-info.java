/// Serves gRPC on the connections of a port, without gRPC's own transport.
///
/// A port hands each connection to [io.quorate.grpc.GrpcConnections]. Handlers are gRPC's usual
/// ones. They run on the event loop that reads the request, so they must not block. This package
/// does not know what the services are.
package io.quorate.grpc;
