package io.quorate.archivelibraries;

import io.quorate.archive.store.StoreRefusedException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Why a request to the store or for credentials has failed. The SDK has that somewhere among the
/// causes of its exception.
final class SdkFailure {
  private static final int INSUFFICIENT_STORAGE = 507;

  /// A wrong region, bucket or request, and refused credentials.
  private static final Set<Integer> PERMANENT = Set.of(301, 400, 401, 403, 404, 405, 501);

  /// Codes with these statuses that pass.
  private static final Set<String> TEMPORARY =
      Set.of(
          "BadDigest",
          "ExpiredToken",
          "IDPCommunicationError",
          "IncompleteBody",
          "KMS.ThrottlingException",
          "NoSuchUpload",
          "RequestTimeout",
          "TokenRefreshRequired");

  /// Amazon's buckets are never full, so each other store has its own code or message.
  private static final Pattern FULL =
      Pattern.compile("(?i)(quota|storage cap) ?exceeded|StorageFull|InsufficientCapacity");

  private static final Set<Integer> OF_QUOTAS = Set.of(400, 403);

  private final List<Throwable> causes;

  SdkFailure(RuntimeException failure) {
    this.causes =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).toList();
  }

  /// 0 without a response.
  int status() {
    return find(SdkServiceException.class).map(SdkServiceException::statusCode).orElse(0);
  }

  /// Such as `NoSuchKey`, or empty.
  String code() {
    return details().map(AwsErrorDetails::errorCode).orElse("");
  }

  Optional<String> regionOfBucket() {
    return details()
        .map(AwsErrorDetails::sdkHttpResponse)
        .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"));
  }

  boolean isFull() {
    return status() == INSUFFICIENT_STORAGE || (status() != 0 && FULL.matcher(reason()).find());
  }

  /// If a store refuses a large upload before its body is sent, Java's HTTP client keeps only the
  /// status of the response.
  boolean mayBeFull() {
    return has(S3Exception.class) && code().isEmpty() && OF_QUOTAS.contains(status());
  }

  /// Whether somebody has to change a setting. A full store does not count, because the archiver
  /// has to go on and delete.
  boolean isPermanent() {
    if (has(StoreRefusedException.class) || has(CertificateException.class) || lacksTls()) {
      return true;
    }
    return PERMANENT.contains(status())
        && !TEMPORARY.contains(code())
        && !isFull()
        && !mayBeFull()
        && find(SdkServiceException.class)
            .filter(SdkServiceException::isThrottlingException)
            .isEmpty();
  }

  /// Whether a server or the network has failed, and not a local file or program.
  boolean isRemote() {
    return status() != 0
        || has(SocketException.class)
        || has(InterruptedIOException.class)
        || has(UnknownHostException.class)
        || has(SSLException.class);
  }

  String reason() {
    if (details().isPresent()) {
      return "%s (%sstatus %d)"
          .formatted(
              details().map(AwsErrorDetails::errorMessage).orElse("the request has failed"),
              code().isEmpty() ? "" : code() + ", ",
              status());
    }
    if (has(CertPathBuilderException.class) || has(SignatureException.class)) {
      return "no trusted authority has signed the server's certificate; let AWS_CA_BUNDLE name a PEM file with the certificate of its CA";
    }
    if (lacksTls()) {
      return "the server does not speak TLS; check the port, or begin the endpoint with http://";
    }
    String text = text(causes.getLast());
    if (has(CertificateException.class)) {
      return "the server's certificate is not accepted: " + text;
    }
    return status() == 0 ? text : "%s (status %d)".formatted(text, status());
  }

  /// The messages of some exceptions are only the name of a file or host.
  static String text(Throwable cause) {
    String message = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
    return switch (cause) {
      case NoSuchFileException _ -> message + ": no such file";
      case AccessDeniedException _ -> message + ": permission denied";
      case UnknownHostException _ -> "unknown host " + message;
      default -> message.replaceFirst(" \\(SDK Attempt Count: \\d+\\)", "");
    };
  }

  private boolean lacksTls() {
    return find(SSLException.class)
        .map(Throwable::getMessage)
        .filter(message -> message.contains("unrecognized SSL message"))
        .isPresent();
  }

  private Optional<AwsErrorDetails> details() {
    return find(AwsServiceException.class).map(AwsServiceException::awsErrorDetails);
  }

  private boolean has(Class<? extends Throwable> type) {
    return find(type).isPresent();
  }

  private <T extends Throwable> Optional<T> find(Class<T> type) {
    return causes.stream().filter(type::isInstance).map(type::cast).findFirst();
  }
}
