/// Calls the services of a server in the same process and thread, for the simulator and tests.
///
/// An [io.quorate.simulator.server.inprocess.InProcessServer] receives messages and metadata as
/// gRPC delivers them. [io.quorate.simulator.server.inprocess.Request] has requests in plain types,
/// so that its users need neither gRPC nor protocol buffers.
@org.jspecify.annotations.NullMarked
package io.quorate.simulator.server.inprocess;
