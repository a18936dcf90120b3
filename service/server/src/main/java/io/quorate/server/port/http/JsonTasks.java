package io.quorate.server.port.http;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.WorkerThreads;
import java.util.function.Consumer;

/// Runs the conversions from and to JSON when the account for responses has memory for them.
///
/// Short ones do not wait, and have their own threads, so that long ones do not delay them. These
/// threads limit their number. Thread-safe.
final class JsonTasks {
  /// A task is short if it needs at most this fraction of what the longest one may need.
  private static final int SHORT_PART = 64;

  /// The memory of a waiting request besides its text.
  private static final int REQUEST_BYTES = 2 << 10;

  private final WorkerThreads workers;
  private final long bytesMax;

  /// Connections are charged for their requests. This limit is for clients that close their
  /// connections without waiting for responses.
  private final Account waitingRequests;

  /// @param bytesNeeded a task that needs so much must run even if the account is smaller
  JsonTasks(WorkerThreads workers, long bytesNeeded) {
    this.workers = workers;
    this.bytesMax = Math.clamp(workers.responses().bytesMax(), bytesNeeded, Long.MAX_VALUE / 2);
    this.waitingRequests = new Account(2 * bytesMax);
  }

  /// Runs a task that parses a text.
  ///
  /// @param call fails if the task is refused or throws
  void parse(Bytes text, OpenCall call, Runnable task) {
    Account request = waitingRequests.part();
    if (!request.tryAdd(REQUEST_BYTES + (long) text.length())) {
      call.fail(Errors.of(Reason.OVERLOADED));
      return;
    }
    run(
        JsonGateway.bytesToRead(text),
        JsonGateway.REQUEST_TOO_LARGE,
        status -> {
          request.close();
          call.fail(status);
        },
        () -> {
          request.close();
          task.run();
        });
  }

  /// @param bytes memory that the task needs
  /// @param tooLarge the error if no task may need so much
  /// @param failed gets the error if the task is refused or throws
  void run(long bytes, Status tooLarge, Consumer<Status> failed, Runnable task) {
    OpenCall call = failed::accept;
    if (bytes > bytesMax) {
      call.fail(tooLarge);
    } else if (bytes <= bytesMax / SHORT_PART) {
      call.answerBy(workers.answers(), task);
    } else {
      workers.responses().reserve(bytes, reservation -> runWith(reservation, failed, task));
    }
  }

  private void runWith(Account reservation, Consumer<Status> failed, Runnable task) {
    OpenCall call =
        status -> {
          reservation.close();
          failed.accept(status);
        };
    call.answerBy(
        workers.large(),
        () -> {
          task.run();
          reservation.close();
        });
  }
}
