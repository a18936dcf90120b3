/// Snapshots of a group on one node: when they are taken, the files they are in, and how one is
/// fetched from another member.
///
/// [Snapshots][io.quorate.runtime.snapshot.Snapshots] is the place to begin.
package io.quorate.runtime.snapshot;
