package io.quorate.archive.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;

/// Immutable objects with names such as `folder/name`. A listing shows every object whose creation
/// has returned. Thread-safe.
public interface ObjectStore extends ObjectReader, Closeable {
  /// @param name without its folder
  record Listed(String name, long length) {}

  /// Such as `s3://bucket/prod`. It has no secret.
  String location();

  /// Stores an object completely and durably, or not at all. If this throws, either may have
  /// happened.
  ///
  /// @return false if an object with this name exists, which stays as it is
  boolean create(String name, FileChannel content) throws IOException;

  /// The first objects of a folder, sorted by name.
  List<Listed> list(String folder, int limit) throws IOException;

  /// The names of the folders at the top, if the store can tell them.
  default List<String> folders() throws IOException {
    return List.of();
  }

  /// Succeeds if there is no such object.
  void delete(String name) throws IOException;

  /// Deletes what writers have left that died long ago. S3 leaves that to a lifecycle rule.
  default void deleteUnfinished(String folder) throws IOException {}

  /// Whether a read takes no request over a network.
  default boolean isLocal() {
    return false;
  }

  @Override
  default void close() {}
}
