/// Decides which members hold and lead each group.
///
/// [PlacementRounds] polls the members at the leader of the group `cluster`, and submits the moves
/// of the pure [Planner]. Reports may be old or missing: they influence which move is made, never
/// whether it is safe.
@org.jspecify.annotations.NullMarked
package io.quorate.server.members.placement;
