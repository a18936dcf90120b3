/// The API for programs that embed a node and replicate a state machine of their own.
///
/// [LiveNode][io.quorate.runtime.LiveNode] is a node with its threads, sockets and disk. It hosts
/// groups; [Group][io.quorate.runtime.Group] is a client's handle on one of them, and
/// [StateMachine][io.quorate.runtime.StateMachine] is what the group replicates. A request ends
/// with an [Outcome][io.quorate.runtime.Outcome]: done, refused or unknown.
///
/// The package `io.quorate.runtime.node` explains how a node works, and follows a put from the
/// client to the log and back.
package io.quorate.runtime;
