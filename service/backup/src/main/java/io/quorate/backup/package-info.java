/// Backups in etcd's format: the database of an etcd server, followed by its SHA-256.
///
/// [io.quorate.backup.EtcdBackup] reads them and [io.quorate.backup.EtcdBackupWriter] writes them,
/// both in the order of revisions and with memory that does not depend on the size of the file.
///
/// etcd keeps its data in buckets of sorted entries. This package knows the buckets and their
/// entries; it must not know how a bucket is stored, which is the job of `io.quorate.backup.bbolt`.
package io.quorate.backup;
