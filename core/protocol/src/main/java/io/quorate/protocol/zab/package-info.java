/// Zab, the broadcast protocol of ZooKeeper, after "Zab: High-performance broadcast for
/// primary-backup systems" by Junqueira, Reed and Serafini. Primaries broadcast changes of the
/// state, each of which depends on all changes before it. So what survives of a failed primary is
/// always a prefix of what it has broadcast.
///
/// No server runs it: it is here to be compared with the other protocols, in the scenarios of the
/// console and in simulations.
///
/// A [io.quorate.protocol.zab.Zab] is one process. `Leader` and `Follower` have the steps of the
/// three phases, in the order of the paper: discovery, synchronisation, broadcast. The durable
/// state is [io.quorate.protocol.zab.ZabState], the result of all
/// [io.quorate.protocol.zab.ZabWrite]s.
///
/// Intended differences from the paper: election timers take the place of the leader oracle.
/// Messages may be lost, duplicated and reordered; heartbeats show a follower that it lacks
/// something, and it then begins with phase 1 again. An acknowledgement or a commit covers all
/// earlier transactions. A leader begins anew if a follower has promised a later epoch, as that
/// follower could not take part otherwise.
package io.quorate.protocol.zab;
