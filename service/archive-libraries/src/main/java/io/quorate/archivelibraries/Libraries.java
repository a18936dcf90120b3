package io.quorate.archivelibraries;

import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.ArchiveLibraries;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.ObjectStore;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;

/// The entry point of this module.
public final class Libraries implements ArchiveLibraries {
  public Libraries() {}

  @Override
  public ObjectStore s3(String bucket, String prefix, Optional<URI> endpoint) throws IOException {
    // The SDK finds its own parts, such as the client for workload credentials, through this
    // loader.
    Thread.currentThread().setContextClassLoader(Libraries.class.getClassLoader());
    return S3Store.open(bucket, prefix, endpoint, new AwsSettings(System.getenv()));
  }

  @Override
  public String newKeys() {
    return TinkCipher.newKeys();
  }

  @Override
  public String rotate(String keys) throws ArchiveException {
    return TinkCipher.rotate(keys);
  }

  @Override
  public Cipher cipher(String keys) throws ArchiveException {
    return TinkCipher.of(keys);
  }
}
