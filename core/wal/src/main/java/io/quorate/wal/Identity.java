package io.quorate.wal;

/// The node that a log belongs to. Every file of the log holds it, so that files of two nodes are
/// never mixed.
///
/// @param clusterId the cluster's id
/// @param nodeId the node's id in its cluster
/// @param incarnation a random number, drawn when the log is created. It distinguishes a node whose
///   disk was wiped from the node that voted before
public record Identity(long clusterId, long nodeId, long incarnation) {
  @Override
  public String toString() {
    return "node %x of cluster %x (incarnation %x)".formatted(nodeId, clusterId, incarnation);
  }
}
