package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.grpc.Status;
import io.quorate.net.SocketError;
import io.quorate.net.tls.TlsFailure;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Why a request did not succeed.
///
/// @param code the name of the gRPC status code, as `UNAVAILABLE`
/// @param message from the server or the transport; may be empty
@API(status = STABLE)
public record Failure(String code, String message) {
  /// How the transport's description of every failed connection begins. The reason is in the cause.
  private static final String IO_EXCEPTION = "io exception";

  /// How gRPC describes the end of a request's time. The rest is about its own state.
  private static final Pattern TIME_IS_UP =
      Pattern.compile("deadline exceeded after (\\d+(?:\\.\\d+)?)s");

  /// Follows in such a description if the request was not sent.
  private static final String NOT_CONNECTED = "waiting_for_connection";

  /// A gRPC status in one line.
  static Failure of(Status status) {
    var reason = reason(status.getCause());
    var description = status.getDescription() == null ? "" : plain(status.getDescription());
    if (description.startsWith(IO_EXCEPTION) && !reason.isEmpty()) {
      description = "";
    }
    var message =
        description.isEmpty() || reason.isEmpty()
            ? description + reason
            : description + ": " + reason;
    var code = Nodes.isLostConnection(status) ? Status.Code.UNAVAILABLE : status.getCode();
    return new Failure(code.name(), message);
  }

  private static String plain(String description) {
    var time = TIME_IS_UP.matcher(description);
    if (!time.find()) {
      return description;
    }
    return (description.contains(NOT_CONNECTED) ? "no connection within " : "no answer within ")
        + seconds(Duration.ofMillis(Math.round(Double.parseDouble(time.group(1)) * 1000)));
  }

  /// As `2.5 s`.
  static String seconds(Duration time) {
    return BigDecimal.valueOf(time.toMillis(), 3)
            .setScale(1, RoundingMode.HALF_UP)
            .stripTrailingZeros()
            .toPlainString()
        + " s";
  }

  private static String reason(@Nullable Throwable cause) {
    if (cause == null) {
      return "";
    }
    var message = cause.getMessage();
    if (message != null && message.startsWith("not an SSL/TLS record")) {
      return "the server does not speak TLS";
    }
    if (cause instanceof SSLException) {
      return tlsReason(cause);
    }
    return message == null
        ? cause.getClass().getSimpleName()
        : SocketError.withoutSystemCall(message);
  }

  /// For a certificate, the last cause says what is wrong with it.
  private static String tlsReason(Throwable failure) {
    var isRefused = false;
    var last = failure;
    for (var each = failure; each != null; each = each.getCause()) {
      isRefused |= each instanceof CertificateException;
      last = each;
    }
    return isRefused
        ? "the server's certificate is refused: " + last.getMessage()
        : "no TLS with the server: " + TlsFailure.reason(failure);
  }

  @Override
  public String toString() {
    return message.isEmpty() ? code : code + ": " + message;
  }
}
