/// Decides which members hold and lead each keyspace, and carries that out.
///
/// [PlacementRounds] polls the members at the leader of the group `cluster`, and submits the moves
/// of the pure [Planner]. [MoveDriver] executes a move at the leader of the keyspace. Reports may
/// be old or missing: they influence which move is made, never whether it is safe.
@NullMarked
package io.quorate.server.placement;

import org.jspecify.annotations.NullMarked;
