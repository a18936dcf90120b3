package io.quorate.server.activity;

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

  ClientIdentity toMessage() {
    return ClientIdentity.newBuilder().setAddress(address).setUser(user).build();
  }
}
