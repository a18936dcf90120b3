package io.quorate.archive.store;

/// Authenticated encryption of blocks. Thread-safe.
public interface Cipher {
  /// Only adds a checksum, which finds damage but no forgery.
  Cipher NONE = new Checksums();

  /// @param context is not stored. The block opens only with the same one
  byte[] seal(byte[] content, byte[] context);

  /// @throws ArchiveException with a reason that can follow the name of an object
  byte[] open(byte[] sealed, byte[] context) throws ArchiveException;

  /// The id of the key with which [#seal] encrypts.
  int keyId();
}
