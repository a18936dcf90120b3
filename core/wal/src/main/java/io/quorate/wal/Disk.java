package io.quorate.wal;

import java.io.IOException;
import java.util.List;

/// One directory of a disk: the part of a file system that the log needs. Tests replace it by a
/// simulated one.
///
/// Changes survive a crash of the machine only after a sync: the content of a file after
/// [DiskFile#sync], the entries of the directory after [#sync]. Without a sync, a crash may keep
/// any of the written 512-byte sectors, and either the old or the new entries.
///
/// Several threads may use a disk at once, but only one thread may use a given file or name. Only
/// reads of a file may happen at any time, also while another thread writes to it.
public interface Disk extends AutoCloseable {
  /// The names of the files, sorted.
  List<String> list() throws IOException;

  /// Whether [#list] has this name. A real disk answers without reading the whole directory, which
  /// has several files for each group.
  default boolean contains(String name) throws IOException {
    return list().contains(name);
  }

  /// Opens an existing file for reading and writing.
  DiskFile open(String name) throws IOException;

  /// Creates an empty file, or truncates an existing one.
  ///
  /// @throws DiskFullException if no space is left
  DiskFile create(String name) throws IOException;

  /// Deletes a file. Those who have it open can still read it; its space is freed when they close
  /// it.
  ///
  /// @throws DiskFullException if no space is left, which some file systems need to delete a file
  void delete(String name) throws IOException;

  /// Renames a file atomically, and replaces an existing file of the new name.
  ///
  /// @throws DiskFullException if no space is left
  void rename(String from, String to) throws IOException;

  /// Makes all creations, deletions and renames durable.
  void sync() throws IOException;

  /// The free bytes that the disk reports, including those that this user may not take.
  default long free() {
    return Long.MAX_VALUE;
  }

  /// The free bytes that this user may take, as the disk reports them.
  default long usable() {
    return free();
  }

  /// A number that differs between directories, and whenever one is opened. Names of new files
  /// contain it. Simulated disks keep the default, so that runs repeat.
  default int tag() {
    return 0;
  }

  /// The size of the deleted files that are still open.
  default long unfreed() {
    return 0;
  }

  /// The number of the deleted files that are still open.
  default int unfreedFiles() {
    return 0;
  }

  /// The path of a file, for messages.
  String path(String name);

  @Override
  void close() throws IOException;
}
