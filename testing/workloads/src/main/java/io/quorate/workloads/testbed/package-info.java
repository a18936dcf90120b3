/// Workloads that need a cluster of their own: they drop keyspaces, check every revision, and go on
/// while the cluster is wiped or restored. [io.quorate.workloads.testbed.TestbedKinds] lists them.
///
/// They use the real client, and ask a [io.quorate.workloads.testbed.Testbed] for the facts that no
/// client has. A testbed runs one thread at a time, so these classes need no locks.
@org.jspecify.annotations.NullMarked
package io.quorate.workloads.testbed;
