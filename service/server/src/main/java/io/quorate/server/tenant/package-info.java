/// Makes a keyspace a boundary for the clients of its address, and for the users that are bound to
/// it. [io.quorate.server.tenant.Boundary] confines their calls, and
/// [io.quorate.server.tenant.TenantPages] their HTTP requests.
@NullMarked
package io.quorate.server.tenant;

import org.jspecify.annotations.NullMarked;
