package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.user.KeyspaceBinding;
import java.util.Optional;

/// What confines a call to one keyspace. The member that has the client's connection decides it
/// before the call is routed, and a forwarded call carries it.
///
/// @param address the keyspace whose address the client has connected to
/// @param binding that of the caller, as the deciding member knows it
public record CallScope(Optional<String> address, Optional<KeyspaceBinding> binding) {
  public static final CallScope UNCONFINED = new CallScope(Optional.empty(), Optional.empty());

  public boolean isConfined() {
    return address.isPresent() || binding.isPresent();
  }

  /// The keyspace of a call that names none.
  public String keyspace() {
    return address.orElse(binding.map(KeyspaceBinding::keyspace).orElse(KeyspaceEntry.DEFAULT));
  }

  /// The group that must execute a request, or 0 for any. A bound caller only uses the group of its
  /// binding. If the request names another one, the lower of the two was dropped, so the request
  /// fails.
  ///
  /// @param named the group in the request, or 0
  public long group(long named) {
    long bound = binding.isPresent() ? binding.get().group() : 0;
    if (bound == 0) {
      return named;
    }
    return named == 0 ? bound : Math.min(named, bound);
  }

  /// Why the call may not use the keyspace with this name. The error does not show whether it
  /// exists.
  public Optional<Status> refusal(String name) {
    if (address.isPresent() && !address.get().equals(name)) {
      return denied(
          "this address serves only keyspace '%s'; use an address of --listen-client-urls for others"
              .formatted(address.get()));
    }
    return binding.flatMap(bound -> {
      if (bound.isDropped()) {
        return denied(
            "keyspace '%s' of this user was dropped; an operator can run 'quorate user bind'"
                .formatted(bound.keyspace()));
      }
      return bound.keyspace().equals(name)
          ? Optional.empty()
          : denied(
              "this user is bound to keyspace '%s', and cannot use others"
                  .formatted(bound.keyspace()));
    });
  }

  /// The error for something that concerns the whole cluster.
  public Status beyondKeyspace(String what) {
    return Status.PERMISSION_DENIED.withDescription(
        "quorate: %s concerns more than keyspace '%s'; use %s"
            .formatted(
                what,
                keyspace(),
                binding.isPresent()
                    ? "a user who is not bound to a keyspace"
                    : "an address of --listen-client-urls"));
  }

  private static Optional<Status> denied(String reason) {
    return Optional.of(Status.PERMISSION_DENIED.withDescription("quorate: " + reason));
  }
}
