/// Atomic commit: all participants of a transaction commit, or all abort, whatever crashes and
/// whichever messages are lost (Bernstein, Hadzilacos and Goodman, §7.3):
///
/// - AC1: all processes that decide reach the same decision.
/// - AC2: a process never reverses its decision.
/// - AC3: the decision is commit only if all participants have voted Yes.
/// - AC4: if all vote Yes and nothing fails, the decision is commit.
/// - AC5: when all failures are repaired, every process decides.
///
/// [io.quorate.protocol.commit.decisionlog] holds the coordinator that servers run. This package
/// has what all coordinators and participants share. Each is a pure state machine for one
/// transaction ([CommitProcess]), without clock, disk or database. The protocols that only
/// comparisons run are part of the simulator, as are the participants: in a server, the groups of
/// keyspaces take that part.
package io.quorate.protocol.commit;
