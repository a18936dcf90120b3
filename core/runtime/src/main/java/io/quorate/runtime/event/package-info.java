/// Events of a node for monitoring: leader changes, membership changes, snapshots, peer connections
/// and disk problems. [io.quorate.runtime.event.NodeEvent] lists them all;
/// [io.quorate.runtime.event.NodeEvents] keeps the most recent ones and delivers them to
/// subscribers.
///
/// Events are not on the path of a request, and a slow subscriber never blocks the node.
package io.quorate.runtime.event;
