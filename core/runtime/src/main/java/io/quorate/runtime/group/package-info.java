/// What a replica knows about its group: the inputs of its next step, the leader, the members, and
/// how far it has applied the log. [GroupState] lists the parts. Requests and snapshots build on
/// them, and ask for a step through the [Mailbox], so they need no reference to their replica.
package io.quorate.runtime.group;
