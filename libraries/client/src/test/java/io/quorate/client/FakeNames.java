package io.quorate.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.quorate.client.connection.HostResolver;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Host names inside this process. While this is open it answers instead of DNS, and knows no other
/// names.
final class FakeNames extends NameResolverProvider implements AutoCloseable {
  private final Map<String, InetSocketAddress> addresses = new ConcurrentHashMap<>();

  FakeNames() {
    NameResolverRegistry.getDefaultRegistry().register(this);
  }

  /// From now on this host has this address.
  void put(String host, InetSocketAddress address) {
    addresses.put(host, address);
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    String authority = target.getPath().substring(1);
    return new NameResolver() {
      private Optional<Listener2> listener = Optional.empty();

      @Override
      public String getServiceAuthority() {
        return authority;
      }

      @Override
      public void start(Listener2 started) {
        listener = Optional.of(started);
        refresh();
      }

      @Override
      public void refresh() {
        listener.ifPresent(asking -> asking.onResult(resolve(authority)));
      }

      @Override
      public void shutdown() {}
    };
  }

  private NameResolver.ResolutionResult resolve(String authority) {
    InetSocketAddress address = addresses.get(authority.substring(0, authority.lastIndexOf(':')));
    return NameResolver.ResolutionResult.newBuilder()
        .setAddressesOrError(
            address == null
                ? StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("unknown host"))
                : StatusOr.fromValue(List.of(new EquivalentAddressGroup(address))))
        .build();
  }

  @Override
  public String getDefaultScheme() {
    return HostResolver.SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /// Above the client's own.
  @Override
  protected int priority() {
    return 10;
  }

  @Override
  public void close() {
    NameResolverRegistry.getDefaultRegistry().deregister(this);
  }
}
