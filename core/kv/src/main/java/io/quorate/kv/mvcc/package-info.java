/// Multi-version storage of the keys.
///
/// The [tree][io.quorate.kv.mvcc.KeyTree] has all keys and the revisions of their versions in
/// memory; its views take constant time. The [log][io.quorate.kv.mvcc.ChangeLog] has the versions
/// with their values, ordered by revision. It may keep them on a disk.
///
/// Invariants: the versions of a key are ordered by revision, each of them is in the log, and
/// nothing that a view can reach is ever changed. This package knows no requests, limits or errors.
package io.quorate.kv.mvcc;
