/// When leases end. [io.quorate.server.lease.LeaseKeeper] describes it.
@org.jspecify.annotations.NullMarked
package io.quorate.server.lease;
