/// Users, roles and permissions in the messages of `etcdserverpb.Auth` (proto package `authpb`).
/// Generated.
package io.quorate.api.auth;
