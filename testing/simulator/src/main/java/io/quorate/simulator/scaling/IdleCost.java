package io.quorate.simulator.scaling;

/// The cost of idle groups.
///
/// @param nodes the number of nodes
/// @param groups the number of groups on all nodes together
/// @param messagesPerSecond messages between nodes
/// @param busy the mean processor utilization, from 0 to 1
public record IdleCost(int nodes, int groups, double messagesPerSecond, double busy) {}
