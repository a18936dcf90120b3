/// Backups of a cluster in etcd's format: writes them ([io.quorate.server.backup.KeyspaceBackup])
/// and sends them to clients ([io.quorate.server.backup.BackupService]), and creates the data
/// directories of a new cluster from them ([io.quorate.server.backup.Restore]).
package io.quorate.server.backup;
