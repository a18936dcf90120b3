/// What a node finds on its disk when it starts.
///
/// [Storage][io.quorate.runtime.recovery.Storage] reads the disk. If it is intact, the result is a
/// [RecoveredState][io.quorate.runtime.recovery.RecoveredState], from which the node continues. If
/// something durable is missing or altered, the result is
/// [Damage][io.quorate.runtime.recovery.Damage], and the node has to rebuild its disk
/// (`io.quorate.runtime.rebuild`). Operators repair the disk of a node that is not running with
/// [StoppedNode][io.quorate.runtime.recovery.StoppedNode] and
/// [StateRepair][io.quorate.runtime.recovery.StateRepair].
package io.quorate.runtime.recovery;
