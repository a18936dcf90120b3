/// Reads an archive, without a cluster.
///
/// A [io.quorate.archive.read.Catalog] chooses what to restore, an
/// [io.quorate.archive.read.Extraction] writes that as an ordinary backup, and a
/// [io.quorate.archive.read.Verification] checks a timeline.
package io.quorate.archive.read;
