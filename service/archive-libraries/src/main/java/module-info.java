/// S3 and encryption for archives, with the AWS SDK and Tink.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("requires-automatic") // these libraries have no module descriptors
module io.quorate.archivelibraries {
  requires static transitive org.jspecify;
  requires io.quorate.archive;
  requires com.google.crypto.tink;
  requires software.amazon.awssdk.auth;
  requires software.amazon.awssdk.awscore;
  requires software.amazon.awssdk.core;
  requires software.amazon.awssdk.http;
  requires software.amazon.awssdk.http.urlconnection;
  requires software.amazon.awssdk.identity.spi;
  requires software.amazon.awssdk.profiles;
  requires software.amazon.awssdk.regions;
  requires software.amazon.awssdk.services.s3;
  requires software.amazon.awssdk.services.sts;
  requires software.amazon.awssdk.utils;

  provides io.quorate.archive.store.ArchiveLibraries with
      io.quorate.archivelibraries.Libraries;
}
