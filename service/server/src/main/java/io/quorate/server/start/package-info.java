/// What precedes a running server: [ServerNode] checks and prepares the data directory, and opens
/// the node. A server without data finds its peers by `discovery`, or lets them decide (`join`).
@org.jspecify.annotations.NullMarked
package io.quorate.server.start;
