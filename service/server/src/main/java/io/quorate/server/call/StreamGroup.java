package io.quorate.server.call;

import java.util.OptionalLong;
import java.util.function.LongConsumer;

/// Tells a client that opens a stream which group holds the keyspace. It names this group when it
/// continues, for example at another member, so that it does not follow another keyspace with the
/// same name. A client that asks for it also learns the
/// [history][io.quorate.runtime.session.Sessions#history] of the keyspace, and names that, too.
///
/// @param known the group that the client names; 0 if it names none
/// @param serving receives the group that serves the stream
/// @param knownHistory the history that the client names; 0 if it asks for the history; absent for
///   other clients
/// @param servingHistory receives the present history
public record StreamGroup(
    long known, LongConsumer serving, OptionalLong knownHistory, LongConsumer servingHistory) {
  /// Of a client that neither names a group nor learns it.
  public static final StreamGroup NONE = new StreamGroup(0, _ -> {}, OptionalLong.empty(), _ -> {});
}
