package io.quorate.migrate.zookeeper;

/// What a client shows about itself, such as the scheme `digest` and the secret `user:password`.
public record AuthInfo(String scheme, String secret) {
  /// @param text such as `digest:user:password`
  /// @throws IllegalArgumentException if a part is missing
  public static AuthInfo parse(String text) {
    int colon = text.indexOf(':');
    if (colon <= 0 || colon == text.length() - 1) {
      throw new IllegalArgumentException("expected SCHEME:SECRET, such as digest:user:password");
    }
    return new AuthInfo(text.substring(0, colon), text.substring(colon + 1));
  }

  @Override
  public String toString() {
    return scheme + ":...";
  }
}
