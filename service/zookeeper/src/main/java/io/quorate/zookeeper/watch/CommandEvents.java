package io.quorate.zookeeper.watch;

import io.quorate.kv.Change;
import io.quorate.kv.Changes;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeEvent;
import io.quorate.kv.tree.PastAcls;
import io.quorate.kv.tree.SessionEvent;
import io.quorate.kv.tree.TreeReader;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one command has done to znodes and sessions. Each part is read from the changes when it is
/// first needed. If their keys are too long for memory, which a short command can cause by deleting
/// znodes with long paths or ACLs, they are read again for each use. Used by one thread at a time.
public final class CommandEvents {
  private static final int KEY_BYTES_MAX = 4 << 20;

  private final Changes changes;
  private final long first;
  private final KvResult result;

  /// The length of the keys that were read for `nodes`.
  private long keyBytes;

  private @Nullable List<NodeEvent> nodes;
  private @Nullable List<SessionEvent> sessions;
  private @Nullable PastAcls acls;

  /// In a huge command, the only path that `acls` has.
  private String aclPath = "";

  /// @param first the first revision of the command
  public CommandEvents(Changes changes, long first, KvResult result) {
    this.changes = changes;
    this.first = first;
    this.result = result;
  }

  /// Reads all parts now. A long command may have written its changes to files, which the node's
  /// thread must not wait for.
  public void readAhead() {
    var _ = sessions();
    if (!isHuge()) {
      acls = new PastAcls(changesOfAcls());
    }
  }

  /// A command that skips revisions has compacted them. It has changed no znode there.
  private Iterator<Change> ofCommand() {
    return changes.from(Math.max(first, changes.compactRevision()));
  }

  public long first() {
    return first;
  }

  /// Any thread may consume the stream.
  public Stream<NodeEvent> nodes() {
    return isHuge() ? NodeEvent.stream(ofCommand()) : heldNodes().stream();
  }

  /// About how much memory the stream of [#nodes] holds.
  public long memory() {
    return isHuge() ? KEY_BYTES_MAX : keyBytes;
  }

  public boolean hasNodes() {
    return isHuge() || !heldNodes().isEmpty();
  }

  private boolean isHuge() {
    var _ = heldNodes();
    return keyBytes > KEY_BYTES_MAX;
  }

  /// Empty for a huge command.
  private List<NodeEvent> heldNodes() {
    if (nodes == null) {
      List<NodeEvent> read = NodeEvent.of(untilHuge(ofCommand()));
      nodes = keyBytes > KEY_BYTES_MAX ? List.of() : read;
    }
    return nodes;
  }

  private Iterator<Change> untilHuge(Iterator<Change> all) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return keyBytes <= KEY_BYTES_MAX && all.hasNext();
      }

      @Override
      public Change next() {
        Change change = all.next();
        keyBytes += change.kv().key().length();
        return change;
      }
    };
  }

  public List<SessionEvent> sessions() {
    if (sessions == null) {
      boolean hasNone = result instanceof KvResponse.ChangeTree;
      sessions = hasNone ? List.of() : SessionEvent.of(ofCommand());
    }
    return sessions;
  }

  /// See [PastAcls#after].
  public List<Acl> aclAfter(int event, String path, TreeReader present) {
    if (isHuge() && !path.equals(aclPath)) {
      acls = PastAcls.ofPath(changesOfAcls(), path);
      aclPath = path;
    }
    if (acls == null) {
      acls = new PastAcls(changesOfAcls());
    }
    return acls.after(event, path, present);
  }

  /// The end of a session deletes no parents, and the event of a deletion has its own ACL.
  private Iterator<Change> changesOfAcls() {
    return result instanceof KvResponse.RevokeLease ? Collections.emptyIterator() : ofCommand();
  }
}
