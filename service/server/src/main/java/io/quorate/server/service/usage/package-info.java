/// Measures what takes the space of a keyspace, in a replica
/// ([io.quorate.server.service.usage.UsageCall]) or in a backup
/// ([io.quorate.server.service.usage.BackupUsage]). Both pass their keys in ascending order to one
/// aggregator, whose figures are exact and whose memory does not depend on the number of keys or
/// prefixes.
@org.jspecify.annotations.NullMarked
package io.quorate.server.service.usage;
