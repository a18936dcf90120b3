/// Three-phase commit as surveys describe it: CanCommit asks whether the work could be done,
/// PreCommit has it done, DoCommit commits it. (In Skeen's "Nonblocking Commit Protocols" all votes
/// are in before PreCommit. Here a participant may still answer PreCommit with No.)
///
/// After a timeout a participant decides alone: it aborts before PreCommit, and commits after it.
/// So no participant is ever blocked, but one that is cut off, or misses some messages, may decide
/// differently from the others. For comparison only.
package io.quorate.simulator.commit.threephase;
