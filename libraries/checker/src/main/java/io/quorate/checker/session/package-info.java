/// Consistency models that say what a client may see after what it has seen before: session
/// guarantees, causal and eventual consistency.
///
/// They allow histories of registers that no single order of all operations explains. So they do
/// not search an order of the operations. They derive which writes must come before others, and
/// look for contradictions.
package io.quorate.checker.session;
