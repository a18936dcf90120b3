package io.quorate.zookeeper.wire;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeRequest;
import java.util.List;

/// A request of a client, without its number.
public sealed interface Request {
  /// A request that is executed after all before it.
  sealed interface InOrder extends Request {}

  /// Changes the tree.
  ///
  /// @param operations that the client has used for the changes; they decide the form of the
  ///   results
  /// @param isMulti whether the results are those of a `multi`
  record Write(TreeRequest changes, List<Operation> operations, boolean isMulti)
      implements InOrder {
    public Write {
      operations = List.copyOf(operations);
    }
  }

  /// A request that reads nodes or concerns watches. It is executed by this server alone.
  sealed interface Local extends InOrder {}

  /// A read of one node.
  sealed interface NodeRead extends Local {
    String path();

    /// Whether the client wants to know the next change.
    boolean isWatching();
  }

  record Exists(String path, boolean isWatching) implements NodeRead {}

  record GetData(String path, boolean isWatching) implements NodeRead {}

  /// @param hasStat whether the answer contains the stat of the node
  record GetChildren(String path, boolean isWatching, boolean hasStat) implements NodeRead {}

  record GetAcl(String path) implements NodeRead {
    @Override
    public boolean isWatching() {
      return false;
    }
  }

  record CountDescendants(String path) implements NodeRead {
    @Override
    public boolean isWatching() {
      return false;
    }
  }

  /// Several reads, each with a result or an error of its own.
  record MultiRead(List<NodeRead> reads) implements Local {
    public MultiRead {
      reads = List.copyOf(reads);
    }
  }

  /// Lists the ephemeral nodes of the client's session below a path.
  record GetEphemerals(String prefix) implements Local {}

  record WhoAmI() implements Local {}

  /// Adds a watch that stays.
  ///
  /// @param mode a [WatchKind#PERSISTENT] or [WatchKind#RECURSIVE] one
  record AddWatch(String path, WatchKind mode) implements Local {}

  /// Looks for watches of a path, and removes them if the client wants that.
  record FindWatches(String path, List<WatchKind> kinds, boolean removes) implements Local {
    public FindWatches {
      kinds = List.copyOf(kinds);
    }
  }

  /// Sets the watches that a client had on an earlier connection.
  ///
  /// @param zxid the last one that the client has seen. It gets the events that it has missed since
  record SetWatches(
      long zxid,
      List<String> data,
      List<String> exists,
      List<String> children,
      List<String> persistent,
      List<String> recursive)
      implements Local {}

  /// A request that fails without being executed.
  record Refused(TreeError error) implements Local {}

  /// Makes the following reads see everything that was written before.
  record Sync(String path) implements InOrder {}

  record CloseSession() implements InOrder {}

  /// Answered at once, whatever is under way.
  record Ping() implements Request {}

  /// Proves something about the client.
  record Authenticate(String scheme, Bytes proof) implements Request {}

  /// A step of a login with SASL.
  record Sasl(Bytes token) implements Request {}

  /// An operation that this server does not know. The connection ends after the answer.
  record Unknown() implements InOrder {}
}
