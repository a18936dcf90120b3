package io.quorate.server.keyspace.request;

import io.quorate.kv.session.Dependencies;
import io.quorate.kv.session.SessionLevel;
import java.util.Optional;
import java.util.function.Consumer;

/// The session of a request: what it has seen, and what a read must see of that.
///
/// @param level empty if the read is linearizable, or accepts any state, as its request says
/// @param token empty for the first request
/// @param next receives the token for the session's next request
public record SessionOptions(
    Optional<SessionLevel> level, Optional<SessionToken> token, Consumer<SessionToken> next) {
  Dependencies seen() {
    return token.map(SessionToken::seen).orElse(Dependencies.NONE);
  }
}
