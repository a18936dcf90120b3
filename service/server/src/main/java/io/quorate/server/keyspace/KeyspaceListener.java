package io.quorate.server.keyspace;

import io.quorate.kv.KvResult;
import io.quorate.kv.state.KvStore;

/// Learns of changes of a keyspace before anybody gets an answer that shows them. Called on the
/// node's thread.
public interface KeyspaceListener {
  /// See [io.quorate.store.KvStateMachine.Listener#onExecuted]. Called on the thread of the
  /// command.
  default void onExecuted(KvStore store, KvResult result) {}

  /// A command was executed.
  default void onApplied(KvStore store, KvResult result) {}

  /// The state of another member has replaced the former one.
  default void onLoaded(KvStore store) {}
}
