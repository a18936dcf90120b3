package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Change;
import io.quorate.kv.KeyValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// A connection was attached to a session, or the session has ended.
///
/// @param attachment the one that is valid from now on; [#ENDED] if there is none
public record SessionEvent(long session, long attachment) {
  /// Greater than any attachment.
  public static final long ENDED = Long.MAX_VALUE;

  /// Returns the events of some changes of a store, in order.
  public static List<SessionEvent> of(Iterator<Change> changes) {
    List<SessionEvent> events = new ArrayList<>();
    while (changes.hasNext()) {
      KeyValue kv = changes.next().kv();
      Bytes key = kv.key();
      if (TreeKeys.isSession(key)) {
        long attachment = kv.isDeletion() ? ENDED : kv.modRevision();
        events.add(new SessionEvent(TreeKeys.sessionIn(key), attachment));
      }
    }
    return events;
  }
}
