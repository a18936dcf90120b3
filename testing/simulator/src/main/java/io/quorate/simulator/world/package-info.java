/// A simulated cluster. Production nodes with their protocols, codecs, logs and keys run in one
/// thread, with simulated networks, disks and clocks.
///
/// A [io.quorate.simulator.world.World] holds the parts. A [io.quorate.simulator.world.Machine] has
/// a disk and clocks and runs one [io.quorate.simulator.world.NodeProcess] after another. The
/// [io.quorate.simulator.world.Network] connects machines. An [io.quorate.simulator.world.Observer]
/// sees what happens from outside: the frames that nodes send and the records that they write,
/// which [io.quorate.simulator.world.LogState] sums up.
///
/// The creator of a world decides what groups exist, or an [io.quorate.simulator.world.Application]
/// on its nodes does.
///
/// Everything random comes from the seed, with one generator for each purpose, so the same seed
/// gives the same run. This package does not know clients, faults or invariants.
package io.quorate.simulator.world;
