package io.quorate.archive.store;

import io.quorate.backup.OptionalLibraries;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.ServiceLoader;

/// What needs the AWS SDK or Tink. These libraries are not on the class path of a server.
public interface ArchiveLibraries {
  static ArchiveLibraries load() throws IOException {
    return OptionalLibraries.load(
        "archive", loader -> ServiceLoader.load(ArchiveLibraries.class, loader));
  }

  /// Credentials and region come from the SDK's usual sources.
  ///
  /// @param prefix without a slash at its ends; may be empty
  /// @param endpoint of a store other than Amazon's
  ObjectStore s3(String bucket, String prefix, Optional<URI> endpoint) throws IOException;

  /// The text of a key file with one new key.
  String newKeys();

  /// Adds a key, with which new objects are encrypted.
  ///
  /// @throws ArchiveException if the text is not that of a key file
  String rotate(String keys) throws ArchiveException;

  /// @throws ArchiveException if the text is not that of a key file
  Cipher cipher(String keys) throws ArchiveException;
}
