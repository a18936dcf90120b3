package io.quorate.client.connection;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.quorate.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the addresses of an endpoint with Java's resolver. That of gRPC refuses names with an
/// underscore, which Docker Compose makes, and is often missing from shaded jars.
public final class HostResolver extends NameResolver {
  public static final String SCHEME = "quorate";

  private final String authority;
  private final HostPort node;
  private final Args args;

  // Used in the channel's synchronization context only.
  private @Nullable Listener2 listener;
  private boolean isResolving;

  private HostResolver(String authority, Args args) {
    this.authority = authority;
    this.node = HostPort.parse(authority);
    this.args = args;
  }

  /// gRPC cannot split the port from a name with an underscore, and would look for both in the
  /// server's certificate.
  @Override
  public String getServiceAuthority() {
    return node.host().contains("_") ? node.host() : authority;
  }

  @Override
  public void start(Listener2 started) {
    listener = started;
    refresh();
  }

  @Override
  public void refresh() {
    if (listener != null && !isResolving) {
      isResolving = true;
      Objects.requireNonNull(args.getOffloadExecutor()).execute(this::resolve);
    }
  }

  @Override
  public void shutdown() {
    listener = null;
  }

  private void resolve() {
    try {
      List<EquivalentAddressGroup> addresses =
          Arrays.stream(InetAddress.getAllByName(node.host()))
              .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, node.port())))
              .toList();
      report(asking -> asking.onAddresses(addresses, Attributes.EMPTY));
    } catch (UnknownHostException | RuntimeException e) {
      Status unknown =
          Status.UNAVAILABLE.withDescription("Unable to resolve host " + node.host()).withCause(e);
      report(asking -> asking.onError(unknown));
    }
  }

  private void report(Consumer<Listener> result) {
    args.getSynchronizationContext()
        .execute(() -> {
          isResolving = false;
          if (listener != null) {
            result.accept(listener);
          }
        });
  }

  /// For the targets of `Endpoint` alone.
  static final class Provider extends NameResolverProvider {
    @Override
    public @Nullable NameResolver newNameResolver(URI target, Args args) {
      return SCHEME.equals(target.getScheme())
          ? new HostResolver(target.getPath().substring(1), args)
          : null;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /// The lowest, so that the program's other channels keep their default.
    @Override
    protected int priority() {
      return 0;
    }
  }
}
