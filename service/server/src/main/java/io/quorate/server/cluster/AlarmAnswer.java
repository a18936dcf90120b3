package io.quorate.server.cluster;

/// The result of an [AlarmCommand].
///
/// @param alarms the active alarms after it
/// @param changed false if the alarm was already active, or already inactive
public record AlarmAnswer(AlarmList alarms, boolean changed) implements ClusterAnswer {}
