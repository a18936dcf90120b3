/// Watchers: who gets which changes of a store. [io.quorate.kv.watch.Watchers] is the entry.
///
/// Clients rely on six guarantees, for each watcher:
///
/// - *ordered*: events come in the order of their revisions,
/// - *unique*: no event comes twice,
/// - *reliable*: no event is left out,
/// - *atomic*: the events of one revision come together,
/// - *resumable*: after an interruption, a new watcher continues from any revision that is not
///   compacted,
/// - *bookmarkable*: a progress message means that all events up to its revision have been sent.
package io.quorate.kv.watch;
