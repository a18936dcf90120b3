/// Histories, consistency models, and verdicts.
///
/// A [io.quorate.checker.History] contains the operations of clients with their calls and answers.
/// A [io.quorate.checker.Model] decides whether it allows a history. The result is a
/// [io.quorate.checker.Verdict]. `holds` and `violated` are proofs. When a
/// [io.quorate.checker.Limit] ends a search, the verdict is `undecided`, never `holds`.
///
/// This package does not know file formats, clocks of clients or the observed systems.
package io.quorate.checker;
