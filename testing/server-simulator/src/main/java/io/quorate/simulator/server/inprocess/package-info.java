/// Calls the services of a server in the same process and thread, for the simulator and tests.
///
/// An [io.quorate.simulator.server.inprocess.InProcessServer] receives messages and metadata as
/// gRPC delivers them.
@org.jspecify.annotations.NullMarked
package io.quorate.simulator.server.inprocess;
