package io.quorate.backup;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// The figures of a backup that etcd's `snapshot status` prints.
///
/// @param hash the unsigned CRC-32C of the names, keys and values of all buckets
/// @param entries of all buckets, which etcd 3.5 and older print as the number of keys
/// @param keys that exist at the latest revision, which etcd 3.6 prints
/// @param bytes of the database
/// @param storageVersion empty unless etcd 3.6 or newer has written the database
public record DatabaseStatus(
    long hash, long revision, long entries, long keys, long bytes, String storageVersion) {
  /// Reads a backup or a copy of a database. Checks the SHA-256 if the file has one.
  ///
  /// @throws IOException if the file cannot be read, or is damaged
  public static DatabaseStatus of(Path path) throws IOException {
    boolean hasHash = Sha256.isAppended(Files.size(path));
    try (EtcdBackup backup = hasHash ? EtcdBackup.open(path) : EtcdBackup.openUnverified(path)) {
      CRC32C hash = new CRC32C();
      long[] entries = new long[1];
      for (String bucket : backup.database().names()) {
        hash.update(Bytes.utf8(bucket).toArray());
        backup.forEach(
            bucket,
            (key, value) -> {
              hash.update(key.toArray());
              hash.update(value.toArray());
              entries[0]++;
            });
      }
      return new DatabaseStatus(
          hash.getValue(),
          backup.revision(),
          entries[0],
          backup.keys(),
          backup.database().bytes(),
          backup.entries(Buckets.META).getOrDefault(Buckets.STORAGE_VERSION, Bytes.EMPTY).toUtf8());
    }
  }
}
