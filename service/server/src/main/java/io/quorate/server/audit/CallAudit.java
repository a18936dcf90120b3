package io.quorate.server.audit;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.grpc.ClientAddress;
import io.quorate.server.audit.AuditLine.Result;
import io.quorate.server.auth.AuthState;
import io.quorate.server.auth.Caller;
import io.quorate.server.auth.Credentials;
import io.quorate.server.auth.Logins;
import io.quorate.server.flags.AuditOptions.Topic;
import io.quorate.server.metadata.CredentialsMetadata;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.UnaryMethod;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the calls of gRPC and JSON clients. It surrounds all checks and the forwarding, so it
/// sees refused calls, and runs on the member that has the client's connection.
///
/// Administrative changes and failed logins also go to the server's log, with or without an audit
/// log.

public final class CallAudit {
  private static final Logger LOG = LoggerFactory.getLogger(CallAudit.class);

  private final AuditLog log;
  private final Supplier<AuthState> users;
  private final Logins logins;

  /// @param users the latest state that this member knows
  public CallAudit(AuditLog log, Supplier<AuthState> users, Logins logins) {
    this.log = log;
    this.users = users;
    this.logins = logins;
  }

  /// Returns the method itself if its calls are not recorded, so that they cost nothing more.
  public ApiMethod around(ApiMethod method) {
    String operation = AuditedMethods.operation(method.method());
    return AuditedMethods.topic(operation)
        .filter(topic -> topic == Topic.ADMINISTRATION || log.records(topic))
        .<ApiMethod>map(topic -> recorded((UnaryMethod<?, ?>) method, operation, topic))
        .orElse(method);
  }

  private <Q, A> UnaryMethod<Q, A> recorded(
      UnaryMethod<Q, A> unary, String operation, Topic topic) {
    return new UnaryMethod<>(
        unary.method(),
        (request, reply) ->
            unary
                .handler()
                .accept(
                    request,
                    AuditedMethods.isExempt(request)
                        ? reply
                        : new AuditedReply<>(
                            reply, new Call(operation, topic, (MessageLite) request))));
  }

  /// An error counts as a failure only if it proves that nothing has changed.
  static Result resultOf(Status status) {
    if (Errors.isWithoutEffect(status)) {
      return Result.FAILURE;
    }
    return switch (status.getCode()) {
      case OK -> Result.SUCCESS;
      case UNAVAILABLE, UNKNOWN, INTERNAL, ABORTED, CANCELLED, DEADLINE_EXCEEDED, DATA_LOSS ->
          Result.UNKNOWN;
      default ->
          isSame(status, Errors.WRITTEN_BUT_ANSWER_TOO_LARGE) ? Result.UNKNOWN : Result.FAILURE;
    };
  }

  private static boolean isSame(Status one, Status other) {
    return Objects.equals(one.getDescription(), other.getDescription());
  }

  /// Created on the thread that handles the call.
  private final class Call implements AuditedReply.Listener {
    private final String operation;
    private final Topic topic;
    private final MessageLite request;
    private final String ip = ClientAddress.host(ClientAddress.current());
    private final String keyspace = KeyspaceSelector.selected();
    private final Credentials credentials = CredentialsMetadata.current();

    /// Found at the start, because the request may invalidate its own token.
    private String user;

    Call(String operation, Topic topic, MessageLite request) {
      this.operation = operation;
      this.topic = topic;
      this.request = request;
      this.user = request instanceof AuthenticateRequest login ? login.getName() : findUser();
    }

    /// An expired token still names its user.
    private String findUser() {
      AuthState state = users.get();
      return logins
          .caller(credentials, state)
          .or(() -> logins.renewer(credentials, state))
          .map(Caller::user)
          .orElse("");
    }

    @Override
    public void onEnd(Status status, @Nullable Object response, Runnable respond) {
      Optional<Stream<AuditLine>> lines =
          request instanceof AuthenticateRequest ? endLogin(status) : endChange(status, response);
      if (lines.isPresent() && log.records(topic)) {
        int responseBytes =
            response instanceof MessageLite message ? message.getSerializedSize() : 0;
        log.write(lines.get(), (long) request.getSerializedSize() + responseBytes, respond);
      } else {
        respond.run();
      }
    }

    private Optional<Stream<AuditLine>> endLogin(Status status) {
      if (status.isOk()) {
        return Optional.of(Stream.of(line(new AuditLine(), Result.SUCCESS, status)));
      }
      if (isSame(status, Errors.AUTH_FAILED)) {
        log.countFailedLogin();
      }
      // Clients with a password try it even if users are disabled.
      if (isSame(status, Errors.AUTH_NOT_ENABLED) || !log.admitsAttempt(ip, operation)) {
        return Optional.empty();
      }
      AuditLine line = line(new AuditLine(), Result.FAILURE, status);
      line.log(LOG.atWarn(), "a login has failed");
      return Optional.of(Stream.of(line));
    }

    private Optional<Stream<AuditLine>> endChange(Status status, @Nullable Object response) {
      Result result = resultOf(status);
      if (user.isEmpty() && result != Result.FAILURE) {
        user = findUser(); // this member may have learnt of the user during the call
      }
      boolean isAttempt =
          result == Result.FAILURE
              || (result == Result.UNKNOWN && user.isEmpty() && users.get().enabled());
      if (isAttempt && !(log.records(topic) && log.admitsAttempt(ip, operation))) {
        return Optional.empty();
      }
      if (topic == Topic.KEYS) {
        Stream<AuditLine> changes = WriteFields.of(request, keyspace, response);
        return Optional.of(
            (isAttempt ? changes.limit(1) : changes).map(change -> line(change, result, status)));
      }
      AuditLine line = line(AdministrationFields.of(request, keyspace, response), result, status);
      if (!isAttempt) {
        line.log(LOG.atInfo(), "administrative change");
      }
      return Optional.of(Stream.of(line));
    }

    private AuditLine line(AuditLine subject, Result result, Status status) {
      AuditLine line =
          new AuditLine()
              .withText("user", user)
              .with("ip", ip)
              .with("operation", operation)
              .withAll(subject)
              .with(result);
      return status.isOk()
          ? line
          : line.withText(
              "error",
              Objects.requireNonNullElse(status.getDescription(), status.getCode().name()));
    }
  }
}
