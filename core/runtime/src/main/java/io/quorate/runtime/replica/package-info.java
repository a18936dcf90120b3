/// One group's engine and state machine on one node. [Replica] is the place to begin.
/// [EngineDriver] feeds the engine and carries out its effects. [AppliedState] applies committed
/// entries to the state machine. The other classes each keep one thing: the group's time, the
/// timers, what the group needs of the node's log, the age of the state, and whether the state
/// equals that of the other replicas.
package io.quorate.runtime.replica;
