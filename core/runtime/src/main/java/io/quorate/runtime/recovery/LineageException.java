package io.quorate.runtime.recovery;

/// A node must not serve, because its data do not belong with those of its peers. The message says
/// what an operator can do. It has no stack trace, since it is no defect.
public final class LineageException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private enum Kind {
    SUPERSEDED,
    SECOND_CLUSTER,
    OTHER
  }

  private final Kind kind;

  private LineageException(String message, Kind kind) {
    super(message);
    this.kind = kind;
    setStackTrace(new StackTraceElement[0]);
  }

  /// Whether the node will not start again.
  public boolean isSuperseded() {
    return kind == Kind.SUPERSEDED;
  }

  /// Whether the node has founded a cluster although it was a member of one.
  public boolean isSecondCluster() {
    return kind == Kind.SECOND_CLUSTER;
  }

  public static LineageException secondCluster(String peer) {
    return new LineageException(
        ("node %s knows this node with another disk: its disk was replaced or wiped, and it has founded a"
                + " second cluster. Keep its directory if clients have written to it. Replace the node:"
                + " a server with 'quorate rejoin', an embedded node with LiveNode.removeNode and"
                + " LiveNode.addNode. If a majority has lost its data, use 'quorate recover-quorum' or"
                + " a backup")
            .formatted(peer),
        Kind.SECOND_CLUSTER);
  }

  public static LineageException superseded() {
    return new LineageException(
        "another member was made the only one by 'quorate recover-quorum', and this node belongs to"
            + " the cluster from before. It has stopped, to end a split brain. Writes that it has"
            + " acknowledged since are only in its directory: keep a copy of that, then add this node"
            + " to the recovered cluster with an empty directory",
        Kind.SUPERSEDED);
  }

  public static LineageException rolledBack(String peer) {
    return new LineageException(
        ("node %s remembers a later state of this node, or of a member with which this node has"
                + " continued. So the directory is an older copy, and may lack votes and acknowledged"
                + " entries. Start the node again: it then compares its disk with those of the other"
                + " members before it takes part")
            .formatted(peer),
        Kind.OTHER);
  }

  public static LineageException otherFounders(String peer, long group, int own, int others) {
    return new LineageException(
        ("node %s belongs to a cluster that exists already, and has other founders (%d there, %d here,"
                + " in group %d). A cluster does not grow by a longer list of founders: that would make a"
                + " second one. Move this node's directory away, and keep it if clients have"
                + " written to it. Then add the node to the existing cluster: a"
                + " server with 'quorate member add' and --initial-cluster-state existing, an embedded"
                + " node with LiveNode.join and LiveNode.addNode")
            .formatted(peer, others, own, group),
        Kind.OTHER);
  }
}
