/// The event loop of a node, and the work that concerns all of its replicas.
///
/// One thread drives a [Node][io.quorate.runtime.node.Node]. It collects what has arrived, steps
/// the [replicas][io.quorate.runtime.replica.Replica] concerned, and hands out one batch of log
/// records and one frame for each peer. A node sees the world through its
/// [Ports][io.quorate.runtime.port.Ports]: sockets, a log and threads in production, simulated ones
/// in the simulator.
///
/// ## A put, from top to bottom
///
/// A client of the leader of three members submits a command. `D` is the replica's
/// [EngineDriver][io.quorate.runtime.replica.EngineDriver], `C` is
/// [Commands][io.quorate.runtime.request.Commands]:
///
/// 1. [Group.submit][io.quorate.runtime.Group#submit] calls `C.submit`. The command goes into the
///    node's bounded [RequestQueue][io.quorate.runtime.request.RequestQueue#submit], and the node
///    is woken up. All that follows happens on the node's thread.
/// 2. [Node.run][io.quorate.runtime.node.Node#run(java.util.function.LongSupplier)] empties the
///    queue. `C.enter` puts the command among those that wait for a leader, and requests a step of
///    the replica.
/// 3. `D.step` begins with [C.route][io.quorate.runtime.request.Commands#route]: the command gets a
///    number in [PendingRequests][io.quorate.runtime.request.PendingRequests] and becomes an input
///    of the engine. At a follower, `route` forwards it to the leader instead.
/// 4. [D.step][io.quorate.runtime.replica.EngineDriver#step] gives all inputs to the engine, Raft
///    for example. The engine appends the command to its log as entry 8, and returns effects:
///    `Send(2, entry 8)`, `Send(3, entry 8)` and `Persist(entry 8)`.
/// 5. `D.carryOut` carries them out. At the end of the run one frame leaves for each follower
///    ([Outbox][io.quorate.runtime.peer.Outbox]), and the [Writes][io.quorate.runtime.log.Writes]
///    of the run go to the log's thread, which syncs them. Network and disk work at the same time.
/// 6. Node 2 has synced the entry and answers. The [Inbox][io.quorate.runtime.node.Inbox] hands the
///    answer to the replica, which makes it an input. The log's thread reports this node's own sync
///    by [Node.durable][io.quorate.runtime.node.Node#durable].
/// 7. With the next step the engine knows that two of three members have the entry, and returns
///    `Emit(Committed(8))`. `AppliedState.apply` executes the command by
///    [StateMachine.apply][io.quorate.runtime.StateMachine#apply], and
///    [C.applied][io.quorate.runtime.request.Commands#applied] finds it by its number and calls the
///    client back.
package io.quorate.runtime.node;
