/// The write-ahead log: one per node, shared by all its groups.
///
/// Start at [io.quorate.wal.Wal], the passive log, and [io.quorate.wal.LogWriter], the thread that
/// drives it. [io.quorate.wal.Disk] is the port below, [io.quorate.wal.FileDisk] its real side.
///
/// - Records are durable when `append` returns, and are replayed in the same order.
/// - A batch is written only after the one before it was synced. [io.quorate.wal.LogRecovery]
///   relies on that.
/// - An incomplete last batch is removed and reported. Any other damage prevents opening.
/// - After a failed write or sync the log never writes again.
///
/// This package must not interpret records: it knows no terms, ballots or group states.
package io.quorate.wal;
