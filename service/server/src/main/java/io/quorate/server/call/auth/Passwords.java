package io.quorate.server.call.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.rpc.ClientTask;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.WorkerThreads;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Hashes and checks passwords with bcrypt, as etcd does.
///
/// bcrypt takes tens of milliseconds on purpose. So worker threads do that, and refuse work when
/// much is waiting. The last correct password of each user is remembered, as a code that is
/// worthless without a key of this process: the next check of the same password takes microseconds.
/// Equal checks that arrive at the same time are done once.
///
/// Futures fail with a [io.grpc.StatusRuntimeException].
final class Passwords {
  /// A login succeeds if the first 72 bytes of the password are right.
  private static final BCrypt.Verifyer VERIFIER =
      BCrypt.verifyer(
          BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));

  private static final Status TOO_LONG =
      Status.UNKNOWN.withDescription("bcrypt: password length exceeds 72 bytes");

  /// With several wrong passwords at the same time, a tenant would keep out all other users.
  private static final int OF_TENANT_MAX = WorkerThreads.PASSWORDS_WAITING_MAX / 8;

  private static final int REMEMBERED_MAX = 10_000;

  private record Check(Object tenant, CompletableFuture<Boolean> result) {}

  private final int cost;
  private final Executor workers;
  private final Bytes key = Hmac.newKey();

  /// By user, the code of the password that was correct.
  private final RecentlyUsed<String, Bytes> correct = new RecentlyUsed<>(REMEMBERED_MAX);

  /// The checks that wait or run, by their code.
  private final Map<Bytes, Check> checks = new ConcurrentHashMap<>();

  /// @param cost bcrypt's cost factor for new hashes, from 4 to 31
  Passwords(int cost, Executor workers) {
    this.cost = cost;
    this.workers = workers;
  }

  /// Creates the hash to store for a new password. As in etcd, a password must not be longer than
  /// what bcrypt uses of it, but a login with a longer one succeeds if its beginning is right.
  CompletableFuture<String> hash(String password) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > BCrypt.Version.MAX_PW_LENGTH_BYTE) {
      return CompletableFuture.failedFuture(TOO_LONG.asRuntimeException());
    }
    return start(
        new Task<>(
            () -> new String(BCrypt.withDefaults().hash(cost, bytes), StandardCharsets.US_ASCII)));
  }

  /// Whether this is the password of a user.
  ///
  /// @param tenant equal for all users that share a limit
  /// @param hash the stored hash
  CompletableFuture<Boolean> matches(Object tenant, String user, String hash, String password) {
    Bytes code =
        Hmac.of(key, new Encoder().bytes(Bytes.utf8(hash)).bytes(Bytes.utf8(password)).toBytes());
    Bytes last = correct.get(user);
    if (last != null && last.equals(code)) {
      return CompletableFuture.completedFuture(true);
    }
    Task<Boolean> check =
        new Task<>(() -> {
          boolean matches = isHashOf(password, hash);
          if (matches) {
            correct.put(user, code);
          }
          return matches;
        });
    boolean hasTooMany =
        checks.values().stream().filter(each -> each.tenant.equals(tenant)).count()
            >= OF_TENANT_MAX;
    Check same = checks.putIfAbsent(code, new Check(tenant, check.result));
    if (same != null) {
      return same.result.copy();
    }
    var _ = check.result.whenComplete((_, _) -> checks.remove(code));
    if (hasTooMany) {
      check.refuse(Reason.OVERLOADED);
      return check.result;
    }
    return start(check);
  }

  /// False if the hash is malformed.
  private static boolean isHashOf(String password, String hash) {
    try {
      return VERIFIER.verify(
              password.getBytes(StandardCharsets.UTF_8), hash.getBytes(StandardCharsets.UTF_8))
          .verified;
    } catch (IllegalArgumentException _) {
      // The library reports some errors of the format only in this way, such as a wrong cost.
      return false;
    }
  }

  private <T> CompletableFuture<T> start(Task<T> task) {
    try {
      workers.execute(task);
    } catch (RejectedExecutionException _) {
      task.refuse(Reason.STOPPED);
    }
    return task.result;
  }

  private record Task<T>(Supplier<T> work, CompletableFuture<T> result) implements ClientTask {
    Task(Supplier<T> work) {
      this(work, new CompletableFuture<>());
    }

    @Override
    public void run() {
      try {
        result.complete(work.get());
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(Errors.unanswered(e).asRuntimeException());
      }
    }

    /// Tasks begin in the order of their arrival, since a check can be for several clients.
    @Override
    public Object client() {
      return this;
    }

    @Override
    public boolean isAbandoned() {
      return false;
    }

    @Override
    public void refuse(Reason reason) {
      result.completeExceptionally(Errors.of(reason).asRuntimeException());
    }
  }
}
