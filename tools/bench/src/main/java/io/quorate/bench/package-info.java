/// `quorate bench`: load on a running cluster, and benchmarks that start clusters of their own.
/// Measured servers and their load generators are separate processes.
package io.quorate.bench;
