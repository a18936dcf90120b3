/// Load on a running cluster: the generators, their measurements, and the commands that run them.
package io.quorate.bench.load;
