package io.quorate.simulator.scaling;

/// The resources that nodes have used.
///
/// @param messages the number of sent messages
/// @param syncs the number of disk syncs
/// @param busyNanos the processor time
record ResourceUsage(long messages, long syncs, long busyNanos) {
  static final ResourceUsage NONE = new ResourceUsage(0, 0, 0);

  ResourceUsage plus(ResourceUsage other) {
    return new ResourceUsage(
        messages + other.messages, syncs + other.syncs, busyNanos + other.busyNanos);
  }

  ResourceUsage since(ResourceUsage before) {
    return new ResourceUsage(
        messages - before.messages, syncs - before.syncs, busyNanos - before.busyNanos);
  }
}
