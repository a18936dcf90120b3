/// The stored format of an archive, as `docs/internals/archives.md` describes it.
///
/// An [io.quorate.archive.format.Archive] has a [io.quorate.archive.format.Timeline] for each life
/// of a cluster, and that has numbered [io.quorate.archive.format.Point]s. An object is never
/// changed, and refers only to objects that were stored before it.
package io.quorate.archive.format;
