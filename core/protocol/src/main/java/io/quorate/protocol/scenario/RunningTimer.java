package io.quorate.protocol.scenario;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;

/// A timer that an engine has armed. Times are virtual, in nanoseconds.
///
/// @param since when it was armed
/// @param earliest when it may run out
/// @param latest when it has run out in a real server; a scenario may wait longer
public record RunningTimer(NodeId node, Timer timer, long since, long earliest, long latest) {}
