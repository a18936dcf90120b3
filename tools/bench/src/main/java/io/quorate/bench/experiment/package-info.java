/// Benchmarks of single features of Quorate: idle groups, joins, snapshots and transactions.
package io.quorate.bench.experiment;
