/// Optimistic concurrency control. A [io.quorate.optimistic.Workspace] records what an attempt
/// reads and buffers what it writes. A [io.quorate.optimistic.Store] commits it if the reads are
/// still valid, and otherwise [io.quorate.optimistic.TransactionLoop] begins the next attempt.
package io.quorate.optimistic;
