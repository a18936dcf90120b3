package io.quorate.server.call;

import io.quorate.server.call.auth.Credentials;
import io.quorate.server.call.auth.Identities;
import io.quorate.server.call.auth.Identity;
import java.util.List;
import java.util.Optional;

/// The table of methods, and the way into it for all transports.
///
/// @param steps those of a client's call, in order
public record Api(List<ApiMethod<?, ?>> methods, Identities identities, List<Step> steps) {
  /// What a transport knows of a client's connection.
  ///
  /// @param address the client's
  /// @param certificate the name in the client's certificate, if it may name a user
  /// @param keyspace the one whose address the client has connected to
  public record Connection(
      String address, Optional<Credentials.CommonName> certificate, Optional<String> keyspace) {}

  /// As in etcd, a token takes precedence over a certificate. A call that names no keyspace uses
  /// that of its scope.
  public CallHead head(Connection connection, CallMetadata metadata) {
    Identity identity =
        identities.of(
            metadata.token().or(connection::certificate).orElseGet(Credentials.None::new));
    CallScope scope = new CallScope(connection.keyspace(), identity.binding());
    return new CallHead(
        connection.address(),
        identity,
        scope,
        metadata.keyspace().orElseGet(scope::keyspace),
        metadata.requiresLeader(),
        metadata.read(),
        metadata.stream());
  }

  public void begin(Call<?, ?> call) {
    call.begin(steps);
  }
}
