package io.quorate.server.call.auth;

import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.user.User;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongSupplier;

/// The tokens of local logins: those that a member without a leader grants by the users that it has
/// stored. Only this process accepts them, for five minutes at most. Thread-safe.
public final class LocalTokens {
  private static final String PREFIX = "local:";
  private static final Duration LIFETIME = Duration.ofMinutes(5);
  private static final int KEPT_MAX = 1000;

  private record Grant(String user, long passwordRevision, long issuedNanos) {}

  private final RecentlyUsed<String, Grant> grants = new RecentlyUsed<>(KEPT_MAX);
  private final LongSupplier nanoTime;

  LocalTokens(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Whether a token has the form of these, valid or not. No other token has a colon.
  public static boolean isLocal(String token) {
    return token.startsWith(PREFIX);
  }

  String issue(String name, User user) {
    String token = PREFIX + HexFormat.of().formatHex(Hmac.newKey().toArray());
    grants.put(token, new Grant(name, user.passwordRevision(), nanoTime.getAsLong()));
    return token;
  }

  Optional<Caller> verify(String token, AuthState state) {
    return Optional.ofNullable(grants.get(token))
        .filter(grant -> nanoTime.getAsLong() - grant.issuedNanos < LIFETIME.toNanos())
        .filter(grant ->
            state
                .user(grant.user)
                .filter(user -> user.passwordRevision() == grant.passwordRevision)
                .isPresent())
        .map(grant -> new Caller(grant.user, state.revision()));
  }
}
