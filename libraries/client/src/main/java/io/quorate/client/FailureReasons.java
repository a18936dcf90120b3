package io.quorate.client;

import io.grpc.Status;
import io.quorate.client.Failure.Reason;
import io.quorate.client.connection.Login;
import java.util.List;
import java.util.regex.Pattern;

/// Finds the reason of a failure. etcd's API tells many errors apart only by their text, so the
/// texts are listed here. Only their beginning counts, because the rest may quote a key.
final class FailureReasons {
  /// Precedes the text if a server cancels a watch.
  private static final Pattern GO_STATUS = Pattern.compile("^rpc error: code = \\w+ desc = ");

  private record Texts(Reason reason, List<String> beginnings) {}

  /// The first match counts.
  private static final List<Texts> KNOWN =
      List.of(
          texts(
              Reason.TIMED_OUT,
              "etcdserver: request timed out",
              "no TLS with the server: it did not end the handshake in time"),
          texts(Reason.NO_LEADER, "etcdserver: no leader", "etcdserver: leader changed"),
          texts(
              Reason.OVERLOADED,
              "etcdserver: too many requests",
              "quorate: this member has too many requests",
              "quorate: too many clients",
              "quorate: too many requests",
              "quorate: the session has too many",
              "earlier writes of this session are still open"),
          texts(
              Reason.QUORUM_AT_RISK,
              "etcdserver: unhealthy cluster",
              "etcdserver: re-configuration failed due to not enough started members"),
          texts(Reason.CANCELLED, "Channel shutdown"),
          texts(
              Reason.TLS,
              "the server's certificate is refused",
              "the server does not speak TLS",
              "no TLS with the server: it "),
          texts(Reason.AUTHENTICATION_FAILED, "etcdserver: authentication failed"),
          texts(
              Reason.UNAUTHENTICATED,
              "etcdserver: invalid auth token",
              "etcdserver: revision of auth store is old",
              "etcdserver: user name is empty"),
          texts(Reason.PERMISSION_DENIED, "etcdserver: permission denied"),
          texts(Reason.AUTHENTICATION_DISABLED, "etcdserver: authentication is not enabled"),
          texts(Reason.NO_ROOT_ROLE, "etcdserver: root user does not have root role"),
          texts(Reason.COMPACTED, "etcdserver: mvcc: required revision has been compacted"),
          texts(Reason.FUTURE_REVISION, "etcdserver: mvcc: required revision is a future revision"),
          texts(Reason.LOCK_LOST, "the client does not hold the lock"),
          texts(
              Reason.SESSION_ENDED,
              "quorate: the session has ended",
              "quorate: the session ended",
              "quorate: quorate-session is of another"),
          texts(Reason.KEY_NOT_FOUND, "etcdserver: key not found"),
          texts(Reason.LEASE_NOT_FOUND, "etcdserver: requested lease not found"),
          texts(
              Reason.NOT_FOUND,
              "etcdserver: user name not found",
              "etcdserver: role name not found",
              "etcdserver: role is not granted",
              "etcdserver: permission is not granted",
              "etcdserver: root user does not exist"),
          texts(
              Reason.ALREADY_EXISTS,
              "etcdserver: lease already exist",
              "etcdserver: user name already exist",
              "etcdserver: role name already exist",
              "etcdserver: member ID already exist",
              "etcdserver: Peer URLs already exist"),
          texts(Reason.NO_SPACE, "etcdserver: mvcc: database space exceeded"),
          texts(
              Reason.REQUEST_TOO_LARGE,
              "etcdserver: request is too large",
              "etcdserver: too many operations",
              "gRPC message exceeds maximum size",
              "grpc: received message",
              "quorate: not enough memory to read a request"),
          texts(
              Reason.RESPONSE_TOO_LARGE,
              "quorate: the request reads too much",
              "quorate: the request was executed, but the answer is too large"),
          texts(Reason.LEARNER, "etcdserver: rpc not supported for learner"));

  static final Login.Errors OF_LOGIN =
      new Login.Errors(
          status -> Failure.of(status).reason() == Reason.AUTHENTICATION_DISABLED,
          status -> Failure.of(status).reason() == Reason.UNAUTHENTICATED,
          // etcd 3.4 denies the permission to a watcher whose token has expired.
          text ->
              List.of(Reason.UNAUTHENTICATED, Reason.PERMISSION_DENIED)
                  .contains(of("UNKNOWN", text)));

  private FailureReasons() {}

  private static Texts texts(Reason reason, String... beginnings) {
    return new Texts(reason, List.of(beginnings));
  }

  /// Whether a node has refused a request without executing it, and is about to serve.
  static boolean isStarting(Status status) {
    String text = String.valueOf(status.getDescription());
    return text.startsWith("quorate: this cluster was restored and is still starting")
        || text.startsWith("quorate: this member is still starting");
  }

  static Reason of(String code, String message) {
    String text = GO_STATUS.matcher(message).replaceFirst("");
    for (Texts known : KNOWN) {
      if (known.beginnings().stream().anyMatch(text::startsWith)) {
        return known.reason();
      }
    }
    return switch (code) {
      case "UNAVAILABLE" -> Reason.UNAVAILABLE;
      case "DEADLINE_EXCEEDED" -> Reason.TIMED_OUT;
      case "INTERNAL" -> Reason.INTERNAL;
      case "CANCELLED" -> Reason.CANCELLED;
      case "UNAUTHENTICATED" -> Reason.UNAUTHENTICATED;
      case "PERMISSION_DENIED" -> Reason.PERMISSION_DENIED;
      case "ABORTED" -> Reason.CONFLICT;
      case "ALREADY_EXISTS" -> Reason.ALREADY_EXISTS;
      case "UNIMPLEMENTED" -> Reason.UNSUPPORTED;
      case "DATA_LOSS" -> Reason.DATA_LOSS;
      case "INVALID_ARGUMENT", "OUT_OF_RANGE" -> Reason.INVALID_REQUEST;
      case "NOT_FOUND" ->
          text.startsWith("quorate: keyspace ") ? Reason.KEYSPACE_NOT_FOUND : Reason.NOT_FOUND;
      default -> Reason.OTHER;
    };
  }
}
