package io.quorate.kv.watch;

import java.util.List;

/// Takes the messages for one client. It must not block, nor call the [Watchers] back.
///
/// @param <E> an encoded event
public interface WatchOutput<E> {
  /// Whether the client keeps up, and there is memory for events of about this size. While this is
  /// false, events are not sent but read from the history later; see [Watchers#resume]. Other
  /// messages are always sent.
  boolean isReady(long bytes);

  /// The watcher exists, and gets all changes that it wants after `revision`.
  void created(long id, long revision);

  /// All events up to `revision` that the watcher has not received yet. The events of one revision
  /// come together, or the last of them after [#part].
  void events(long id, long revision, List<E> events);

  /// Some events of one revision. The others follow, and nothing for another watcher of this client
  /// before that. Only for watchers that accept it ([WatchRequest#parts]).
  void part(long id, long revision, List<E> events);

  /// The watcher has ended, because the events of this revision take too much memory for one
  /// message, and it does not accept parts.
  void tooLarge(long id, long revision);

  /// The watcher has ended, because changes that it has not received are compacted.
  void compacted(long id, long compactRevision);

  /// The watcher has ended, because it needs a value that is lost
  /// ([io.quorate.kv.LostValueException]).
  void lost(long id);

  /// The watcher has ended, as the client has asked.
  void cancelled(long id, long revision);

  /// The watcher has received everything up to `revision`.
  void progress(long id, long revision);

  /// All watchers of this client have received everything up to `revision`.
  void progress(long revision);

  /// As [#progress(long)], but not for the client: its watchers could continue after `revision` at
  /// another replica. It may come between two parts.
  default void position(long revision) {}

  /// Nothing more will come for any watcher of this client.
  void ended(String reason);
}
