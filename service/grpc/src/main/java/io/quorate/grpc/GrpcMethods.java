package io.quorate.grpc;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The gRPC methods of a server by their paths, such as `/etcdserverpb.KV/Put`.
public final class GrpcMethods {
  private final Map<AsciiString, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

  public GrpcMethods(List<ServerServiceDefinition> services) {
    for (ServerServiceDefinition service : services) {
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        String name = method.getMethodDescriptor().getFullMethodName();
        methods.put(AsciiString.of("/" + name), method);
      }
    }
  }

  @Nullable ServerMethodDefinition<?, ?> find(AsciiString path) {
    return methods.get(path);
  }

  boolean isEmpty() {
    return methods.isEmpty();
  }
}
