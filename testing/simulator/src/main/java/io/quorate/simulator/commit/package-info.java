/// Simulates one transaction with an atomic commit protocol: a coordinator, a standby coordinator,
/// participants with their resources, and faults.
///
/// A [io.quorate.simulator.commit.CommitScenario] is the complete input,
/// [io.quorate.simulator.commit.CommitSimulation] runs it, and
/// [io.quorate.simulator.commit.AtomicCommitRules] checks the result. Tests, the table of crash
/// points and `quorate simulate commit` use the same code. Virtual time and message delivery are
/// those of [io.quorate.simulator.event]. Processes are pure state machines without a node around
/// them, so they need no simulated machine.
///
/// A process takes a step with each effect that other processes, or itself after a restart, can
/// notice. Faults are tied to steps: `c1@5` is the moment before the fifth step of process c1.
/// Names are hexadecimal: c1 is the coordinator, c2 the standby, 1, 2, ... are participants, d is
/// the decision log, and a1, a2, ... are acceptors.
///
/// Five protocols can be compared. Servers run the coordinator with a decision log
/// ([io.quorate.protocol.commit.decisionlog]); the others are here, in the packages `twophase`,
/// `threephase`, `quorum` and `paxoscommit`.
package io.quorate.simulator.commit;
