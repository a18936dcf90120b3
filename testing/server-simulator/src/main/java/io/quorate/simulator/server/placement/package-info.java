/// The invariants of keyspaces that have replicas on some members only, and move between them. They
/// use the catalogue and the replicas themselves, never the planner's reports or its code.
@org.jspecify.annotations.NullMarked
package io.quorate.simulator.server.placement;
