package io.quorate.server.call.activity;

import io.quorate.api.activity.ClientIdentity;

/// The sender of a request.
///
/// @param address the host and port of its connection
/// @param user empty without authentication
public record Requester(String address, String user) {
  private static final int USER_LENGTH_MAX = 128;

  public Requester {
    user = user.substring(0, Math.min(user.length(), USER_LENGTH_MAX));
  }

  /// The same user on any port of the same host.
  Requester onAnyPort() {
    int colon = address.lastIndexOf(':');
    return colon < 0 ? this : new Requester(address.substring(0, colon) + ":*", user);
  }

  public ClientIdentity toMessage() {
    return ClientIdentity.newBuilder().setAddress(address).setUser(user).build();
  }
}
