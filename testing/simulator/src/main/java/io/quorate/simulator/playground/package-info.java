/// The data of the console's playgrounds, in which a reader tries out read levels and timeouts.
///
/// [io.quorate.simulator.playground.Playgrounds] is the entry. Each outcome is that of production
/// code in a simulated cluster. A playground has few moves, so all its outcomes fit into a table,
/// and a page needs no server once it has that table.
package io.quorate.simulator.playground;
