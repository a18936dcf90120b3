/// The archiver, which copies a running cluster into an archive.
///
/// [io.quorate.archive.write.Archiver] is the loop. For each point, a `PointWriter` takes a `Cut`,
/// copies the changes up to it, and stores one object. `Bases` and the `Retention` work in the
/// background. Threads, time and chance come from a [io.quorate.archive.write.Host], so the
/// simulator runs the same code.
package io.quorate.archive.write;
