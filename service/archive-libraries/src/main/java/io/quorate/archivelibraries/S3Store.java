package io.quorate.archivelibraries;

import io.quorate.archive.store.ObjectStore;
import io.quorate.archive.store.StoreRefusedException;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Objects in a bucket of S3, or of a store with its API. The SDK repeats a request after a
/// temporary failure, also one whose response breaks off.
final class S3Store implements ObjectStore {
  /// A longer object is uploaded in parts. S3 takes parts from 5 MiB, and single puts up to 5 GiB.
  static final long PART_BYTES = 16 << 20;

  private static final int PARTS_MAX = 10_000;
  private static final int PAGE_KEYS_MAX = 1000;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  /// The limit of silence does not apply while a request is being sent.
  private static final Duration ATTEMPT_MAX = Duration.ofMinutes(5);

  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  /// A wrong region, bucket or request, and refused credentials.
  private static final Set<Integer> PERMANENT = Set.of(301, 400, 401, 403, 404, 405, 501);

  /// Codes with these statuses that pass.
  private static final Set<String> TEMPORARY =
      Set.of("RequestTimeout", "ExpiredToken", "IncompleteBody");

  private final S3Client client;
  private final String bucket;
  private final String prefix;

  private S3Store(S3Client client, String bucket, String prefix) {
    this.client = client;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  static S3Store open(String bucket, String prefix, Optional<URI> endpoint) throws IOException {
    // The JDK keeps five idle connections, and a restore uses more at a time.
    if (System.getProperty("http.maxConnections") == null) {
      System.setProperty("http.maxConnections", "32");
    }
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(SILENCE_MAX))
            .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(ATTEMPT_MAX))
            // Many other stores refuse the SDK's default checksums. Each block has its own.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    if (endpoint.isPresent()) {
      builder
          .endpointOverride(endpoint.get())
          .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(true).chunkedEncodingEnabled(false))
          .region(Region.of(System.getenv().getOrDefault("AWS_REGION", "us-east-1")));
    }
    try {
      return new S3Store(builder.build(), bucket, prefix);
    } catch (SdkClientException e) {
      throw new StoreRefusedException(
          String.valueOf(e.getMessage()).contains("region")
              ? "the region of bucket %s is not known; set AWS_REGION, or --s3-endpoint"
                  .formatted(bucket)
              : "cannot use bucket %s: %s".formatted(bucket, e.getMessage()));
    }
  }

  @Override
  public String location() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }

  private String keyOf(String name) {
    return prefix.isEmpty() ? name : prefix + "/" + name;
  }

  @Override
  public boolean create(String name, FileChannel content) throws IOException {
    long length = content.size();
    try {
      if (length <= PART_BYTES) {
        client.putObject(
            put -> put.bucket(bucket).key(keyOf(name)).ifNoneMatch("*"), body(content, 0, length));
      } else {
        createInParts(keyOf(name), content, length);
      }
      return true;
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception refusal && refusal.statusCode() == PRECONDITION_FAILED) {
        return false;
      }
      throw failure("write", name, e);
    }
  }

  private void createInParts(String key, FileChannel content, long length) {
    long partBytes = Math.max(PART_BYTES, Math.ceilDiv(length, PARTS_MAX));
    String upload =
        client.createMultipartUpload(create -> create.bucket(bucket).key(key)).uploadId();
    try {
      List<CompletedPart> parts = new ArrayList<>();
      for (long offset = 0; offset < length; offset += partBytes) {
        int number = parts.size() + 1;
        String tag =
            client
                .uploadPart(
                    part -> part.bucket(bucket).key(key).uploadId(upload).partNumber(number),
                    body(content, offset, Math.min(partBytes, length - offset)))
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
      }
      client.completeMultipartUpload(complete ->
          complete
              .bucket(bucket)
              .key(key)
              .uploadId(upload)
              .ifNoneMatch("*")
              .multipartUpload(all -> all.parts(parts)));
    } catch (RuntimeException e) {
      try {
        client.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(upload));
      } catch (SdkException left) {
        e.addSuppressed(left);
      }
      throw e;
    }
  }

  private static RequestBody body(FileChannel content, long offset, long length) {
    return RequestBody.fromContentProvider(
        () -> new FilePart(content, offset, length), length, "application/octet-stream");
  }

  @Override
  public Bytes read(String name, long offset, int length) throws IOException {
    String range = "bytes=%d-%d".formatted(offset, offset + length - 1);
    try {
      return Bytes.wrap(
          client
              .getObjectAsBytes(get -> get.bucket(bucket).key(keyOf(name)).range(range))
              .asByteArrayUnsafe());
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception refusal && refusal.statusCode() == RANGE_NOT_SATISFIABLE) {
        return Bytes.EMPTY;
      }
      throw codeOf(e).equals("NoSuchKey")
          ? new NoSuchFileException(name)
          : failure("read", name, e);
    }
  }

  @Override
  public List<Listed> list(String folder, int limit) throws IOException {
    String start = keyOf(folder) + "/";
    try {
      return client
          .listObjectsV2Paginator(
              list -> list.bucket(bucket).prefix(start).maxKeys(Math.min(limit, PAGE_KEYS_MAX)))
          .contents()
          .stream()
          .limit(limit)
          .map(object -> new Listed(object.key().substring(start.length()), object.size()))
          .toList();
    } catch (SdkException | UncheckedIOException e) {
      throw failure("list", folder, e);
    }
  }

  /// One at a time, because the request for several needs a checksum that some stores refuse.
  @Override
  public void delete(String name) throws IOException {
    try {
      client.deleteObject(delete -> delete.bucket(bucket).key(keyOf(name)));
    } catch (SdkException | UncheckedIOException e) {
      if (!codeOf(e).equals("NoSuchKey")) {
        throw failure("delete", name, e);
      }
    }
  }

  private static String codeOf(RuntimeException failure) {
    return failure instanceof S3Exception refusal && refusal.awsErrorDetails() != null
        ? String.valueOf(refusal.awsErrorDetails().errorCode())
        : "";
  }

  private IOException failure(String verb, String name, RuntimeException cause) {
    String action = "cannot %s %s/%s: ".formatted(verb, location(), name);
    if (cause instanceof S3Exception refusal && refusal.awsErrorDetails() != null) {
      String message =
          "%s%s (%s, status %d)"
              .formatted(
                  action,
                  refusal.awsErrorDetails().errorMessage(),
                  codeOf(cause),
                  refusal.statusCode());
      return PERMANENT.contains(refusal.statusCode()) && !TEMPORARY.contains(codeOf(cause))
          ? new StoreRefusedException(message)
          : new IOException(message, cause);
    }
    String reason = String.valueOf(cause.getMessage());
    if (reason.startsWith("Unable to load credentials")) {
      return new StoreRefusedException(
          action
              + "no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the process a role");
    }
    return new IOException(
        action + reason.replaceFirst(" \\(SDK Attempt Count: \\d+\\)", ""), cause);
  }

  @Override
  public void close() {
    client.close();
  }
}
