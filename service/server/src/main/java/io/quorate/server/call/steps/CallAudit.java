package io.quorate.server.call.steps;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.api.etcd.AuthenticateResponse;
import io.quorate.grpc.ClientAddress;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.audit.AdministrationFields;
import io.quorate.server.call.audit.AuditLine;
import io.quorate.server.call.audit.AuditLine.Result;
import io.quorate.server.call.audit.AuditLog;
import io.quorate.server.call.auth.Authorization;
import io.quorate.server.call.auth.LocalTokens;
import io.quorate.server.flags.AuditOptions.Topic;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the calls of gRPC and JSON clients. It surrounds all checks and the forwarding, so it
/// sees refused calls, and runs on the member that has the client's connection.
///
/// Administrative changes, backups and failed logins also go to the server's log, with or without
/// an audit log.

final class CallAudit {
  private static final Logger LOG = LoggerFactory.getLogger(CallAudit.class);

  private final AuditLog log;
  private final Supplier<Authorization> users;

  CallAudit(AuditLog log, Supplier<Authorization> users) {
    this.log = log;
    this.users = users;
  }

  /// A [io.quorate.server.call.Step].
  void listen(Call<?, ?> call) {
    if (call instanceof UnaryCall<?, ?> unary && isRecorded(unary)) {
      call.listen(new Recording<>(unary));
    } else if (call.method().audit() instanceof Audit.Download<?, ?>) {
      call.listen(new Download(call));
    }
    call.proceed();
  }

  private boolean isRecorded(UnaryCall<?, ?> call) {
    return switch (call.method().audit()) {
      case Audit.Never<?, ?> _, Audit.Download<?, ?> _ -> false;
      case Audit.Login<?, ?> _ -> true;
      case Audit.Changes<?, ?>(Topic topic, _) ->
          (topic == Topic.ADMINISTRATION || log.records(topic)) && call.work().effect().isChange();
    };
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
          Errors.isSame(status, Errors.WRITTEN_BUT_ANSWER_TOO_LARGE)
              ? Result.UNKNOWN
              : Result.FAILURE;
    };
  }

  /// Writes the lines of a call once, before its client learns of its end. A cancellation counts as
  /// the end, too, so a client cannot hide a change by it.
  private final class Recording<Q, A> implements CallListener {
    private final UnaryCall<Q, A> call;
    private final String operation;
    private final String ip;
    private final AtomicBoolean isWritten = new AtomicBoolean();

    /// Found at the start, because the request may invalidate its own token.
    private String user;

    Recording(UnaryCall<Q, A> call) {
      this.call = call;
      this.operation = operation(call);
      this.ip = ip(call);
      this.user =
          call.method().audit() instanceof Audit.Login<Q, A>(var name)
              ? name.apply(call.request())
              : call.head().identity().user();
    }

    @Override
    @SuppressWarnings("unchecked") // that of the call
    public void onResult(Status status, @Nullable Object response) {
      write(status, (A) response, call::holdResult);
    }

    @Override
    public void onEnd(Status status) {
      write(status, null, () -> () -> {});
    }

    /// @param hold returns what is to run when the lines are written
    private void write(Status status, @Nullable A response, Supplier<Runnable> hold) {
      if (isWritten.getAndSet(true)) {
        return;
      }
      Topic topic = Topic.ADMINISTRATION;
      Optional<Stream<AuditLine>> lines;
      if (call.method().audit() instanceof Audit.Changes<Q, A> changes) {
        topic = changes.topic();
        lines = endChange(changes, status, response);
      } else {
        lines = endLogin(status, response);
      }
      if (lines.isPresent() && log.records(topic)) {
        int responseBytes =
            response instanceof MessageLite message ? message.getSerializedSize() : 0;
        log.write(lines.get(), (long) call.requestBytes() + responseBytes, hold.get());
      }
    }

    private Optional<Stream<AuditLine>> endLogin(Status status, @Nullable A response) {
      if (response instanceof AuthenticateResponse login && LocalTokens.isLocal(login.getToken())) {
        AuditLine line = line(localLogin(), Result.SUCCESS, status);
        line.log(
            LOG.atWarn(),
            "a user has logged in without a leader, by the users that this member has stored");
        return Optional.of(Stream.of(line));
      }
      if (status.isOk()) {
        return Optional.of(Stream.of(line(new AuditLine(), Result.SUCCESS, status)));
      }
      if (Errors.isSame(status, Errors.AUTH_FAILED)
          || Errors.isSame(status, Errors.LOCAL_LOGIN_FAILED)) {
        log.countFailedLogin();
      }
      // Clients with a password try it even if users are disabled.
      if (Errors.isSame(status, Errors.AUTH_NOT_ENABLED) || !log.admitsAttempt(ip, operation)) {
        return Optional.empty();
      }
      AuditLine line = line(new AuditLine(), Result.FAILURE, status);
      line.log(LOG.atWarn(), "a login has failed");
      return Optional.of(Stream.of(line));
    }

    private Optional<Stream<AuditLine>> endChange(
        Audit.Changes<Q, A> audit, Status status, @Nullable A response) {
      Result result = resultOf(status);
      if (user.isEmpty() && result != Result.FAILURE) {
        user = call.head().identity().user(); // this member may have learnt of it during the call
      }
      boolean isAttempt =
          result == Result.FAILURE
              || (result == Result.UNKNOWN && user.isEmpty() && users.get().state().enabled());
      if (isAttempt && !(log.records(audit.topic()) && log.admitsAttempt(ip, operation))) {
        return Optional.empty();
      }
      Stream<AuditLine> changes = audit.fields().of(call.request(), call.keyspace(), response);
      Stream<AuditLine> lines =
          (isAttempt ? changes.limit(1) : changes).map(change -> line(change, result, status));
      if (audit.topic() == Topic.KEYS || isAttempt) {
        return Optional.of(lines);
      }
      List<AuditLine> logged = lines.toList();
      logged.forEach(line -> line.log(LOG.atInfo(), "administrative change"));
      return logged.isEmpty() ? Optional.empty() : Optional.of(logged.stream());
    }

    private AuditLine line(AuditLine subject, Result result, Status status) {
      return CallAudit.line(call, user, subject, result, status);
    }
  }

  /// Writes one line: before the first byte is sent, since a client may take nearly everything and
  /// then stall or cancel, or else when the call has failed.
  private final class Download implements CallListener {
    private final Call<?, ?> call;
    private final AtomicBoolean isWritten = new AtomicBoolean();

    Download(Call<?, ?> call) {
      this.call = call;
    }

    @Override
    public void onSent(long bytes) {
      if (!isWritten.getAndSet(true)) {
        write(Result.SUCCESS, Status.OK).log(LOG.atInfo(), "a backup is downloaded");
      }
    }

    @Override
    public void onEnd(Status status) {
      if (!isWritten.getAndSet(true) && log.admitsAttempt(ip(call), operation(call))) {
        write(Result.FAILURE, status).log(LOG.atWarn(), "a backup has failed");
      }
    }

    private AuditLine write(Result result, Status status) {
      AuditLine subject = AdministrationFields.keyspace(call.keyspace());
      AuditLine line = line(call, call.head().identity().user(), subject, result, status);
      log.note(line);
      return line;
    }
  }

  /// Notes that a read begins with the token of a local login.
  void noteLocalRead(Call<?, ?> call) {
    AuditLine subject = localLogin().withAll(AdministrationFields.keyspace(call.keyspace()));
    log.note(line(call, call.head().identity().user(), subject, Result.SUCCESS, Status.OK));
  }

  private static AuditLine localLogin() {
    return new AuditLine().with("local_login", true);
  }

  /// Such as `Auth.UserAdd`.
  private static String operation(Call<?, ?> call) {
    return call.method().shortName().replace('/', '.');
  }

  private static String ip(Call<?, ?> call) {
    return ClientAddress.host(call.head().address());
  }

  private static AuditLine line(
      Call<?, ?> call, String user, AuditLine subject, Result result, Status status) {
    AuditLine line =
        new AuditLine()
            .withText("user", user)
            .with("ip", ip(call))
            .with("operation", operation(call))
            .withAll(subject)
            .with(result);
    return status.isOk()
        ? line
        : line.withText(
            "error", Objects.requireNonNullElse(status.getDescription(), status.getCode().name()));
  }
}
