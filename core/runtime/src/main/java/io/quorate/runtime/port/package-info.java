/// What a node has from outside: its [Ports], the threads behind them in production, and the
/// [NodeContext] with its identity and time. This is the lowest layer of a node.
package io.quorate.runtime.port;
