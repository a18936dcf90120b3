package io.quorate.archivelibraries;

import io.quorate.archive.store.ObjectStore;
import io.quorate.archive.store.StoreFullException;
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
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.utils.Md5Utils;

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

  private static final int FORBIDDEN = 403;
  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  /// Amazon reserves these endings for directory buckets and their access points.
  private static final Pattern DIRECTORY_BUCKET = Pattern.compile(".*--xa?-s3");

  private final S3Client client;
  private final CredentialSource credentials;
  private final Region region;
  private final String bucket;
  private final String prefix;

  private S3Store(
      S3Client client, CredentialSource credentials, Region region, String bucket, String prefix) {
    this.client = client;
    this.credentials = credentials;
    this.region = region;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  static S3Store open(String bucket, String prefix, Optional<URI> endpoint, AwsSettings settings)
      throws IOException {
    if (DIRECTORY_BUCKET.matcher(bucket).matches()) {
      throw new StoreRefusedException(
          "%s is a directory bucket, which does not list objects in the order of their names; use a general purpose bucket"
              .formatted(bucket));
    }
    Optional<Region> chosen = settings.region().or(() -> endpoint.map(_ -> Region.US_EAST_1));
    Region region = chosen.isPresent() ? chosen.get() : regionOfMachine(bucket);
    try {
      SdkHttpClient http = http(settings);
      CredentialSource credentials = CredentialSource.choose(settings, region, http);
      S3ClientBuilder builder =
          S3Client.builder()
              .httpClient(http)
              .region(region)
              .credentialsProvider(credentials)
              .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(ATTEMPT_MAX))
              // Many other stores refuse the SDK's default checksums, so uploads have Content-MD5.
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .serviceConfiguration(s3 ->
                  s3.pathStyleAccessEnabled(endpoint.isPresent())
                      .chunkedEncodingEnabled(endpoint.isEmpty()));
      endpoint.ifPresent(builder::endpointOverride);
      return new S3Store(builder.build(), credentials, region, bucket, prefix);
    } catch (SdkClientException | IllegalArgumentException | IllegalStateException e) {
      throw new StoreRefusedException("cannot use bucket %s: %s".formatted(bucket, e.getMessage()));
    }
  }

  private static Region regionOfMachine(String bucket) throws StoreRefusedException {
    try {
      return new InstanceProfileRegionProvider().getRegion();
    } catch (SdkClientException _) {
      throw new StoreRefusedException(
          "the region of bucket %s is not known; set AWS_REGION, or --s3-endpoint"
              .formatted(bucket));
    }
  }

  /// It need not be closed, because the JDK owns the connections.
  private static SdkHttpClient http(AwsSettings settings) {
    // The JDK keeps five idle connections, and a restore uses more at a time.
    if (System.getProperty("http.maxConnections") == null) {
      System.setProperty("http.maxConnections", "32");
    }
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(SILENCE_MAX);
    settings
        .caBundle()
        .ifPresent(
            file -> http.tlsTrustManagersProvider(() -> new TrustManager[] {new CaBundle(file)}));
    return http.build();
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
        String md5 = md5(content, 0, length);
        client.putObject(
            put -> put.bucket(bucket).key(keyOf(name)).ifNoneMatch("*").contentMD5(md5),
            body(content, 0, length));
      } else {
        createInParts(keyOf(name), content, length);
      }
      return true;
    } catch (SdkException | UncheckedIOException e) {
      if (new SdkFailure(e).status() == PRECONDITION_FAILED) {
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
        long count = Math.min(partBytes, length - offset);
        String md5 = md5(content, offset, count);
        String tag =
            client
                .uploadPart(
                    part ->
                        part.bucket(bucket)
                            .key(key)
                            .uploadId(upload)
                            .partNumber(number)
                            .contentMD5(md5),
                    body(content, offset, count))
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
      } catch (SdkException | UncheckedIOException left) {
        e.addSuppressed(left);
      }
      throw e;
    }
  }

  /// A bucket with Object Lock refuses an object or a part that comes without a checksum.
  private static String md5(FileChannel content, long offset, long length) {
    try {
      return Md5Utils.md5AsBase64(new FilePart(content, offset, length));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
      if (new SdkFailure(e).status() == RANGE_NOT_SATISFIABLE) {
        return Bytes.EMPTY;
      }
      throw new SdkFailure(e).code().equals("NoSuchKey")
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
  public List<String> folders() throws IOException {
    String top = keyOf("");
    try {
      return client
          .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(top).delimiter("/"))
          .commonPrefixes()
          .stream()
          .map(folder -> folder.prefix().substring(top.length()).replace("/", ""))
          .toList();
    } catch (SdkException | UncheckedIOException e) {
      throw failure("list", "", e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      client.deleteObject(delete -> delete.bucket(bucket).key(keyOf(name)));
    } catch (SdkException | UncheckedIOException e) {
      if (!new SdkFailure(e).code().equals("NoSuchKey")) {
        throw failure("delete", name, e);
      }
    }
  }

  private IOException failure(String verb, String name, RuntimeException cause) {
    SdkFailure failure = new SdkFailure(cause);
    String message =
        "cannot %s %s/%s: %s%s"
            .formatted(verb, location(), name, failure.reason(), advice(failure));
    if (failure.isFull()) {
      return new StoreFullException(message);
    }
    return failure.isPermanent()
        ? new StoreRefusedException(message)
        : new IOException(message, cause);
  }

  private String advice(SdkFailure failure) {
    if (failure.isFull()) {
      return "";
    }
    if (failure.mayBeFull()) {
      return "; check the quota of the bucket, the permissions, and whether the endpoint needs https://";
    }
    if (failure.code().equals("InvalidObjectState")) {
      return "; bring the object back from its cold storage class, and keep the archive out of such classes";
    }
    if (failure.status() == FORBIDDEN || failure.code().contains("Token")) {
      return "; the credentials are from " + credentials.name();
    }
    return failure
        .regionOfBucket()
        .filter(actual -> !actual.equals(region.id()))
        .map(actual -> "; the bucket is not in %s, so set AWS_REGION=%s".formatted(region, actual))
        .orElse("");
  }

  @Override
  public void close() {
    client.close();
  }
}
