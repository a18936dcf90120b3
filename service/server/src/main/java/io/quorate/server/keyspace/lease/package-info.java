/// When leases end. [io.quorate.server.keyspace.lease.LeaseKeeper] describes it.
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace.lease;
