/// Backups in etcd's format: writes them ([KeyspaceBackup]), sends them to clients
/// ([BackupService]), and loads them into a running cluster ([KeyspaceUpload]).
@org.jspecify.annotations.NullMarked
package io.quorate.server.service.backup;
