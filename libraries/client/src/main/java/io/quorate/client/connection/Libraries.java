package io.quorate.client.connection;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.internal.PickFirstLoadBalancerProvider;

/// Prepares the libraries as the program has packaged them.
final class Libraries {
  private static boolean isPrepared;

  private Libraries() {}

  /// Registers what a connection needs. gRPC looks for it in `META-INF/services`, but in a shaded
  /// jar those files overwrite each other.
  ///
  /// @throws IllegalStateException if the generated classes cannot run with this protobuf-java
  static synchronized void prepare() {
    if (isPrepared) {
      return;
    }
    requireProtobuf();
    NameResolverRegistry.getDefaultRegistry().register(new HostResolver.Provider());
    LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
    if (balancers.getProvider("pick_first") == null) {
      balancers.register(new PickFirstLoadBalancerProvider());
    }
    isPrepared = true;
  }

  /// Version 3 does not tell its number. The first class came with 3.25, and the first releases of
  /// version 4 lack the second.
  private static void requireProtobuf() {
    try {
      Class.forName("com.google.protobuf.MapFieldReflectionAccessor");
      Class.forName("com.google.protobuf.GeneratedMessageV3");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "Quorate's client needs com.google.protobuf:protobuf-java 3.25, or 4.28 or later, but the"
              + " program has another version; `mvn dependency:tree` shows where it comes from",
          e);
    }
  }
}
