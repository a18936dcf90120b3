/// What a node knows about other nodes, and what it sends them. [Peers] lists the parts. They write
/// to the node's log, and know groups only by their numbers.
package io.quorate.runtime.peer;
