package io.quorate.backup;

import com.google.protobuf.MessageLite;

/// A request in the write-ahead log of an etcd server.
///
/// @param id differs from that of all other requests
/// @param user who made it; empty if nobody had to log in
/// @param authRevision of the users at which this user had logged in
/// @param message the request as in etcd's API
public record LoggedRequest(long id, String user, long authRevision, MessageLite message) {}
