package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The name and the password of a user. A client exchanges them for a token with its first request,
/// and again whenever a server refuses that token, such as because it has expired.
///
/// @param user not empty
@API(status = STABLE)
public record Credentials(String user, String password) {
  public Credentials {
    if (user.isEmpty()) {
      throw new IllegalArgumentException("the name of a user is empty");
    }
  }

  /// Without the password.
  @Override
  public String toString() {
    return "user " + user;
  }
}
