package io.quorate.server.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class KeyspaceSelectorTest {
  private static final Scheduler AT_ONCE =
      new Scheduler() {
        @Override
        public void execute(Runnable action) {
          action.run();
        }

        @Override
        public void schedule(Duration delay, Runnable action) {}

        @Override
        public long nanoTime() {
          return 0;
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };

  /// Knows the keyspace only after a refresh, and fails then.
  private static final class Failing implements Keyspaces {
    private boolean isRefreshed;

    @Override
    public Optional<Keyspace> find(String name) {
      if (isRefreshed) {
        throw new IllegalStateException("defective");
      }
      return Optional.empty();
    }

    @Override
    public void refresh(Consumer<Outcome<?>> then) {
      isRefreshed = true;
      then.accept(new Outcome.Done<>(true, 1));
    }

    @Override
    public void tryRefresh(Consumer<Outcome<?>> then) {
      refresh(then);
    }
  }

  /// Nobody else catches what is thrown on the node's thread, and the client would wait for ever.
  @Test
  void a_failure_after_a_refresh_of_the_keyspaces_is_answered() {
    List<Status> failures = new ArrayList<>();
    Reply<RangeResponse> reply =
        new Reply<>() {
          @Override
          public void answer(RangeResponse answer) {}

          @Override
          public void fail(Status status) {
            failures.add(status);
          }
        };
    KeyspaceSelector selector =
        new KeyspaceSelector(
            new Failing(), new SessionIds(AT_ONCE), ResponseHeader.getDefaultInstance());
    var method = TestCalls.method(KVGrpc.getRangeMethod(), selector.atReplica((_, _, _) -> {}));
    new UnaryCall<>(method, TestCalls.HEAD, RangeRequest.getDefaultInstance(), reply).execute();
    assertThat(failures).extracting(Status::getCode).containsExactly(Status.Code.INTERNAL);
  }
}
