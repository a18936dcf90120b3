package io.quorate.jta.commit;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Calls several databases at the same time. The calling thread takes the last one.
///
/// @param executor for all others
public record Parallel(Executor executor) {
  private static final System.Logger LOG = System.getLogger(Parallel.class.getName());

  /// Something that a database does for each branch.
  @FunctionalInterface
  interface Call<A, B> {
    B apply(A argument) throws SQLException;
  }

  /// As [Call], without a result.
  @FunctionalInterface
  interface Action<A> {
    void accept(A argument) throws SQLException;
  }

  /// Runs a task at the same time; if there is no thread for it, at once.
  void start(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      task.run();
    }
  }

  /// The results in the order of the arguments. All calls have ended when this returns or throws.
  <A, B> List<B> map(List<A> arguments, Call<A, B> call) throws SQLException {
    List<CompletableFuture<B>> calls = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      A argument = arguments.get(i);
      CompletableFuture<B> result = new CompletableFuture<>();
      calls.add(result);
      if (i < arguments.size() - 1) {
        start(() -> complete(result, call, argument));
      } else {
        complete(result, call, argument);
      }
    }
    try {
      CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof SQLException cause
          ? cause
          : new SQLException("the driver has failed", e.getCause());
    }
    return calls.stream().map(CompletableFuture::join).toList();
  }

  /// An error, such as a lack of memory, is a failure of this call only: the transaction must end
  /// in all databases.
  private static <A, B> void complete(CompletableFuture<B> result, Call<A, B> call, A argument) {
    try {
      result.complete(call.apply(argument));
    } catch (Throwable e) {
      result.completeExceptionally(e);
    }
  }

  /// As [#map], without results.
  <A> void forEach(List<A> arguments, Action<A> action) throws SQLException {
    var unused =
        map(
            arguments,
            argument -> {
              action.accept(argument);
              return true;
            });
  }

  /// For each argument whether the action has returned normally.
  <A> List<Boolean> succeeded(List<A> arguments, Action<A> action) {
    Call<A, Boolean> attempt =
        argument -> {
          try {
            action.accept(argument);
            return true;
          } catch (SQLException | RuntimeException | Error e) {
            LOG.log(System.Logger.Level.DEBUG, "a database did not finish a branch", e);
            return false;
          }
        };
    try {
      return map(arguments, attempt);
    } catch (SQLException e) {
      throw new IllegalStateException("cannot happen: attempts do not fail", e);
    }
  }
}
