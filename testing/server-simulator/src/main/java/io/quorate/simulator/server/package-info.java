/// Simulates whole servers: their clients, operators and faults, and the rules that must hold.
@org.jspecify.annotations.NullMarked
package io.quorate.simulator.server;
