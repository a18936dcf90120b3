package io.quorate.server.call.auth;

/// The sender of a call, according to checked [Credentials].
///
/// @param user name of the user, who may not exist if a certificate or a JSON web token names it;
///   empty for [#NOBODY]
/// @param authRevision the [io.quorate.server.cluster.AuthState#revision] for which the credentials
///   were issued. As in etcd, requests for keys are refused if it is old
public record Caller(String user, long authRevision) {
  /// The sender of a call without credentials.
  public static final Caller NOBODY = new Caller("", 0);
}
