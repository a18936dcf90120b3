/// Users, roles and their permissions, as in etcd: the replicated
/// [io.quorate.server.cluster.AuthState], the commands that change it, what a user may do with
/// which keys, and how users log in ([Logins]).
///
/// Nothing here knows gRPC services or keyspaces; `io.quorate.server.call.guard` asks before a
/// request is executed.
///
/// JSON web tokens are signed and verified with the algorithms of the Java platform and without a
/// library for tokens, because Nimbus JOSE+JWT refuses secrets of less than 256 bits, which etcd
/// accepts, and needs one more library for EdDSA.
package io.quorate.server.call.auth;
