/// Decides which watchers get an event for a change. [io.quorate.zookeeper.watch.Watches] is the
/// entry point; it does not know connections.
package io.quorate.zookeeper.watch;
