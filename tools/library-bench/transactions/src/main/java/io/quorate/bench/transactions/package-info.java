/// Banks with other transaction managers, and measurements of all of them.
package io.quorate.bench.transactions;
