/// Makes a keyspace a boundary for the clients of its address, and for the users that are bound to
/// it. [io.quorate.server.call.tenant.Boundary] confines their calls, and
/// [io.quorate.server.port.http.TenantPages] their HTTP requests.
@NullMarked
package io.quorate.server.call.tenant;

import org.jspecify.annotations.NullMarked;
