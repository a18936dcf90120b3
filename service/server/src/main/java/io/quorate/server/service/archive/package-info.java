/// The servers' side of continuous backup: what an archiver reads, and what it reports.
///
/// [io.quorate.server.service.archive.ArchiveService] has the calls about the cluster, and
/// [io.quorate.server.service.archive.ReplicaReads] those about one keyspace. No call depends on an
/// earlier one for its correctness. Servers know neither the store nor the format of an archive.
package io.quorate.server.service.archive;
