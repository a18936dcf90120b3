/// Keeps keyspaces from delaying each other. [io.quorate.server.call.admission.Admission] refuses
/// requests beyond the rate limits of a keyspace, and bounds its requests in progress while others
/// are active.
@NullMarked
package io.quorate.server.call.admission;

import org.jspecify.annotations.NullMarked;
