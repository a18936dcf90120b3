/// Commands that can be retried and are executed at most once (Raft thesis §6.3). Programs use a
/// [io.quorate.runtime.session.RetryingGroup]; the other types are what it consists of.
///
/// A client that gets no answer cannot know whether its command was executed, and a plain retry
/// might execute it twice. [io.quorate.runtime.session.Sessions] therefore puts a table in front of
/// a state machine. A client opens a session and numbers its commands. The table is replicated
/// together with the state. It executes each number at most once and keeps the result until the
/// client has acknowledged it:
///
/// | command | execution | result |
/// | --- | --- | --- |
/// | session 7, number 1: add 5 | yes | 5 |
/// | session 7, number 2: add 1 | yes | 6, but the answer is lost |
/// | session 7, number 2: add 1 | no, the result is in the table | 6 |
///
/// The table depends on the log alone; its only clock is the group's time. A command of an expired
/// session is refused and never treated as a new one.
package io.quorate.runtime.session;
