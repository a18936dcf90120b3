package io.quorate.simulator.broadcast;

import java.util.Set;

/// The result of a [BroadcastSimulation].
///
/// @param broken the rules that the run has broken
/// @param converged whether in the end all processes have delivered the same
/// @param primaries how many processes have broadcast something, each counted once an epoch
/// @param delivered how many values the processes have in the end
public record BroadcastResult(
    Set<BroadcastRule> broken, boolean converged, int primaries, int delivered) {}
