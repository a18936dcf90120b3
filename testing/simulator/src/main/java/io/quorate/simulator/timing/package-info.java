/// Measures how the election timeout affects availability.
package io.quorate.simulator.timing;
