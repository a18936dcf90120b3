/// One group's engine and state machine on one node.
///
/// [Replica][io.quorate.runtime.replica.Replica] is the place to begin. It feeds the engine and
/// carries out its effects. [AppliedState][io.quorate.runtime.replica.AppliedState] applies what is
/// committed to the state machine. The other classes each keep one thing that the replica knows:
/// its leader, the members, the group's time, its timers, whether the group is quiescent, what it
/// needs of the node's log, how old its state is, and whether the state equals that of the other
/// replicas.
package io.quorate.runtime.replica;
