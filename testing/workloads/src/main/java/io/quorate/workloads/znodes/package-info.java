/// The workloads of ZooKeeper's protocol. [io.quorate.workloads.znodes.ZnodeKind] lists them, and
/// they reach real or simulated servers through [io.quorate.workloads.znodes.ZnodePorts].
package io.quorate.workloads.znodes;
