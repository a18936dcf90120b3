package io.quorate.server.call.auth;

import io.quorate.server.base.rpc.Errors;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.user.User;
import java.util.Optional;

/// Texts with which clients prove that they have logged in. Every member accepts them.
public sealed interface Tokens permits SimpleTokens, JsonWebTokens, Tokens.None {
  /// Creates a token for a user whose password was correct in this state.
  ///
  /// @throws io.grpc.StatusRuntimeException if this server issues none
  String issue(String name, User user, AuthState state);

  /// The user of this token. Empty if it is invalid in this state.
  Optional<Caller> verify(String token, AuthState state);

  /// The name of the user for whom this token was issued, even if it is not valid any more. Empty
  /// if it was not issued by this cluster.
  Optional<String> owner(String token, AuthState state);

  /// Another member has just accepted this token, so it is not idle.
  default void noteUse(String token, AuthState state) {}

  /// Clients use certificates only.
  record None() implements Tokens {
    @Override
    public String issue(String name, User user, AuthState state) {
      throw Errors.AUTH_FAILED.asRuntimeException();
    }

    @Override
    public Optional<Caller> verify(String token, AuthState state) {
      return Optional.empty();
    }

    @Override
    public Optional<String> owner(String token, AuthState state) {
      return Optional.empty();
    }
  }
}
