package io.quorate.server.call.steps;

import io.grpc.Status;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.Call;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Reach;
import io.quorate.server.call.auth.AuthStore;
import io.quorate.server.call.auth.Credentials;
import io.quorate.server.call.auth.Identity;
import io.quorate.server.call.auth.LocalTokens;
import java.util.Optional;
import java.util.function.Predicate;

/// Confines the calls with one of the [LocalTokens]. The cluster may have changed the password or
/// deleted the user meanwhile. So such a call only reads what this member has, only while it has no
/// leader, and is audited.
///
/// @param hasReplica whether this member executes the calls of a keyspace itself
record LocalLoginGuard(AuthStore users, Predicate<String> hasReplica, CallAudit audit) {
  private static final Status NOT_ALLOWED =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member has no leader, so a login allows only status, du and snapshot save; see 'quorate status'");

  /// A [io.quorate.server.call.Step].
  void check(Call<?, ?> call) {
    Identity identity = call.head().identity();
    if (!(identity.credentials() instanceof Credentials.Token(String token)
            && LocalTokens.isLocal(token))
        || call.method().reach() == Reach.EVERYBODY) {
      call.proceed();
      return;
    }
    Optional<Status> refusal = refusal(call);
    if (refusal.isPresent()) {
      call.fail(Errors.withoutEffect(refusal.get()));
    } else {
      audit.noteLocalRead(call);
      call.proceed();
    }
  }

  /// Clients log in again if their token is invalid.
  private Optional<Status> refusal(Call<?, ?> call) {
    if (users.hasLeader() || !call.head().identity().hasValidToken()) {
      return Optional.of(Errors.INVALID_AUTH_TOKEN);
    } else if (!call.method().has(Handler.Trait.LOCAL_LOGIN)) {
      return Optional.of(NOT_ALLOWED);
    } else if (call.method().has(Handler.Trait.AT_REPLICA) && !hasReplica.test(call.keyspace())) {
      return Optional.of(
          Status.UNAVAILABLE.withDescription(
              "quorate: this member has no leader, and no replica of keyspace '%s'; ask one that has a replica: see 'quorate placement show'"
                  .formatted(call.keyspace())));
    }
    return Optional.empty();
  }
}
