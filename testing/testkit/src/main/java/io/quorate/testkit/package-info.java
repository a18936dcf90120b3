/// Clusters of server processes on this machine, and clients whose histories are checked while
/// nodes and network fail. Start with [LocalCluster]. It does not need a test framework: failed
/// checks throw a [CheckFailedException].
package io.quorate.testkit;
