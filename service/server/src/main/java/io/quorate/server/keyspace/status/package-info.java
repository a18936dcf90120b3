/// What operators see of keyspaces and groups: names, health, damage and metrics.
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace.status;
