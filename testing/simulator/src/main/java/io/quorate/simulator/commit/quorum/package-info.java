/// Quorum-based three-phase commit, E3PC (Keidar and Dolev, "Increasing the Resilience of
/// Distributed and Replicated Database Systems").
///
/// All participants vote before any is asked to pre-commit, as in Skeen's protocol. The coordinator
/// commits when a majority of the participants is pre-committed. It aborts when a majority is
/// pre-aborted, or when no participant can have been asked to pre-commit. A coordinator that takes
/// over is elected with a higher number. A participant makes that number durable before it reports
/// its state, and refuses lower ones from then on. The latest attempt among a majority of reports
/// decides whether to pre-commit or to pre-abort again. Since any two majorities share a
/// participant, a later coordinator sees an attempt that an earlier one may have completed.
///
/// Differences from the paper: an election number contains the coordinator's id, so two
/// coordinators never have the same one, even in a partition. The coordinator chooses the number
/// itself instead of asking for the highest first; if it is too low, a participant refuses it.
package io.quorate.simulator.commit.quorum;
