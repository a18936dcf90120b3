package io.quorate.server.rpc;

import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Calls the methods of services without a connection.
public final class TestCalls {
  /// A call failed with this status.
  public static final class FailedException extends Exception {
    private static final long serialVersionUID = 1;

    FailedException(Status status) {
      super(status.getCode() + " " + status.getDescription());
    }
  }

  private TestCalls() {}

  /// Calls the method that takes this type of request: `Put` for a `PutRequest`.
  ///
  /// @return fails with a [FailedException] if the call does
  @SuppressWarnings("unchecked")
  public static <Q, A> CompletableFuture<A> call(List<UnaryMethod<?, ?>> methods, Q request) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    String name = request.getClass().getSimpleName().replace("Request", "");
    UnaryMethod<Q, A> method =
        (UnaryMethod<Q, A>)
            methods.stream()
                .filter(each -> name.equals(each.method().getBareMethodName()))
                .findFirst()
                .orElseThrow();
    method
        .handler()
        .accept(
            request,
            new Reply<>() {
              @Override
              public void answer(A done) {
                answer.complete(done);
              }

              @Override
              public void fail(Status status) {
                answer.completeExceptionally(new FailedException(status));
              }
            });
    return answer;
  }
}
