package io.quorate.zookeeper.watch;

import io.quorate.kv.Change;
import io.quorate.kv.Changes;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.tree.NodeEvent;
import io.quorate.kv.tree.PastAcls;
import io.quorate.kv.tree.SessionEvent;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one command has done to znodes and sessions. Each part is read from the changes when it is
/// first needed. Used by one thread at a time.
public final class CommandEvents {
  private final Changes changes;
  private final long first;
  private final KvResult result;
  private @Nullable List<NodeEvent> nodes;
  private @Nullable List<SessionEvent> sessions;
  private @Nullable PastAcls acls;

  /// @param first the first revision of the command
  public CommandEvents(Changes changes, long first, KvResult result) {
    this.changes = changes;
    this.first = first;
    this.result = result;
  }

  /// Reads all parts now. A long command may have written its changes to files, which the node's
  /// thread must not wait for.
  public void readAhead() {
    var _ = nodes();
    var _ = sessions();
    var _ = acls();
  }

  /// A command that skips revisions has compacted them. It has changed no znode there.
  private Iterator<Change> ofCommand() {
    return changes.from(Math.max(first, changes.compactRevision()));
  }

  public long first() {
    return first;
  }

  public List<NodeEvent> nodes() {
    if (nodes == null) {
      nodes = NodeEvent.of(ofCommand());
    }
    return nodes;
  }

  public List<SessionEvent> sessions() {
    if (sessions == null) {
      boolean hasNone = result instanceof KvResponse.ChangeTree;
      sessions = hasNone ? List.of() : SessionEvent.of(ofCommand());
    }
    return sessions;
  }

  public PastAcls acls() {
    if (acls == null) {
      // The end of a session deletes no parents, and the event of a deletion has its own ACL.
      boolean needsNone = result instanceof KvResponse.RevokeLease;
      acls = new PastAcls(needsNone ? Collections.emptyIterator() : ofCommand());
    }
    return acls;
  }
}
