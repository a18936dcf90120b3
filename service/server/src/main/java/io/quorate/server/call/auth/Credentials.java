package io.quorate.server.call.auth;

/// What a call says about who sends it. Nothing of it is checked before [Logins#caller].
public sealed interface Credentials {
  record None() implements Credentials {}

  /// The text that the client sent as its token.
  record Token(String text) implements Credentials {
    /// Keeps tokens out of the log.
    @Override
    public String toString() {
      return "a token";
    }
  }

  /// The common name of a client certificate that a trusted authority signed.
  record CommonName(String name) implements Credentials {}
}
