package io.quorate.simulator;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.workload.Workload;

/// A group besides the first one, on the same nodes.
///
/// @param founders the number of first voters
/// @param createdMillis when it is created; 0 if it exists from the start
/// @param droppedMillis when it is dropped; 0 if it stays
/// @param clients 0 for a group that is idle until the final checks
/// @param requestsPerSecond of all its clients together
public record ExtraGroup(
    EngineName engine,
    int founders,
    long createdMillis,
    long droppedMillis,
    int clients,
    int requestsPerSecond,
    Workload.Kind workload) {
  public ExtraGroup {
    if (founders < 1
        || createdMillis < 0
        || clients < 0
        || requestsPerSecond < 1
        || (droppedMillis != 0 && droppedMillis <= createdMillis)) {
      throw new IllegalArgumentException(
          "a group has invalid numbers of founders or clients, or is dropped before it is created");
    }
  }

  /// A copy for a cluster with fewer nodes.
  ExtraGroup withFounders(int most) {
    return new ExtraGroup(
        engine,
        Math.min(founders, most),
        createdMillis,
        droppedMillis,
        clients,
        requestsPerSecond,
        workload);
  }
}
