package io.quorate.simulator.timing;

/// The availability of a cluster with one election timeout under a fault load.
///
/// @param electionMillis the election timeout
/// @param led the part of the time with a leader that its followers can hear, from 0 to 1
/// @param served the part of the requests that were answered within a second, from 0 to 1
/// @param failures the number of leader failures
/// @param gapMillis the mean time without such a leader per failure, in milliseconds
/// @param leaders the number of elections
public record Availability(
    int electionMillis, double led, double served, int failures, double gapMillis, int leaders) {}
