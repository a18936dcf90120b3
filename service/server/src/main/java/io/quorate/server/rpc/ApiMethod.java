package io.quorate.server.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;

/// A method of the API, independent of the transport: both gRPC and the JSON gateway use it.
public sealed interface ApiMethod permits UnaryMethod, StreamMethod {
  /// The name and the message types.
  MethodDescriptor<?, ?> method();

  ServerMethodDefinition<?, ?> overGrpc();
}
