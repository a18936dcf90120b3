package io.quorate.simulator.scaling;

/// The measured throughput of a cluster.
///
/// @param nodes the number of nodes
/// @param groups the number of groups on all nodes together
/// @param commandsPerSecond of all groups together
/// @param p50Millis the median latency
/// @param p99Millis the 99th percentile of the latency
/// @param messagesPerCommand messages between nodes
/// @param syncsPerCommand syncs of all disks
/// @param busy the mean processor utilization, from 0 to 1
/// @param failed the number of failed commands; commands fail only if overload causes elections
public record Throughput(
    int nodes,
    int groups,
    double commandsPerSecond,
    double p50Millis,
    double p99Millis,
    double messagesPerCommand,
    double syncsPerCommand,
    double busy,
    long failed) {
  public double commandsPerSecondAndNode() {
    return commandsPerSecond / nodes;
  }
}
