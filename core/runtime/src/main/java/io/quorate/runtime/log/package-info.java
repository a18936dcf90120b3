/// The log that all groups of a node share: the batch of the present run, the room on the disk, and
/// the memory of entries. [NodeLog] lists the parts. They know no peers and no replicas.
package io.quorate.runtime.log;
