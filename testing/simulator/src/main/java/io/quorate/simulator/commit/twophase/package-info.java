/// Two-phase commit with presumed abort (Gray; Mohan, Lindsay and Obermarck, "Transaction
/// Management in the R* Distributed Database Management System"), with cooperative termination
/// (Bernstein, Hadzilacos and Goodman, §7.4).
///
/// The coordinator decides by one forced write to its log. That is safe under all faults, but it
/// blocks: a participant that has voted Yes needs the outcome from a process that knows it, and if
/// all of those are down it has to wait.
///
/// An abort needs neither a forced write nor an acknowledgement: a coordinator without a record of
/// a commit presumes an abort. The exception is a participant that votes No. It forces that,
/// because the network may deliver the same message again after a restart, and it must not vote Yes
/// then.
package io.quorate.simulator.commit.twophase;
