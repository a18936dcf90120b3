package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import javax.transaction.xa.XAResource;
import org.apiguardian.api.API;

/// A connection to a resource manager that only recovery uses; see [QuorateTransactions#register].
///
/// @param connection is closed when the resource has failed, or is not needed any more
@API(status = STABLE)
public record RecoveryConnection(XAResource resource, AutoCloseable connection) {}
