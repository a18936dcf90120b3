package io.quorate.server.keyspace.request;

import io.grpc.Status;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import io.quorate.server.base.rpc.Errors;
import io.quorate.store.KvGroup;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Follows the [history][Sessions#history] of a keyspace, and begins it when the first session or
/// transaction needs it.
public final class KeyspaceHistory {
  private final KvGroup keys;
  private final Executor nodeThread;
  private final Runnable requestVisit;
  private volatile long present;

  /// A session reads, but its token cannot name the history.
  private volatile boolean isNeeded;

  /// @param nodeThread runs actions on the node's thread
  /// @param requestVisit causes a call of [#maintain]
  public KeyspaceHistory(KvGroup keys, Executor nodeThread, Runnable requestVisit) {
    this.requestVisit = requestVisit;
    this.keys = keys;
    this.nodeThread = nodeThread;
  }

  /// The history as far as this member knows, or 0.
  long present() {
    return present;
  }

  /// The history for the next token of a session. A member that is behind may not know it yet.
  long of(SessionOptions session) {
    long known = present;
    if (known == 0) {
      isNeeded = true;
      requestVisit.run();
      return session.token().map(SessionToken::history).orElse(0L);
    }
    return known;
  }

  /// Whether [#maintain] has work. Called on the node's thread.
  public boolean isPending() {
    return present != keys.sessions().history() || (isNeeded && present == 0);
  }

  /// To be called in each visit of the keyspace.
  public void maintain(SessionIds ids) {
    present = keys.sessions().history();
    if (isNeeded && present == 0 && ids.areRandom()) {
      isNeeded = false;
      begin(ids, _ -> {});
    }
  }

  /// Opens a session with a random id, and closes it again.
  private void begin(SessionIds ids, Consumer<Outcome<?>> then) {
    keys.group()
        .submit(
            ids.randomOpenCommand(),
            outcome -> {
              if (outcome instanceof Outcome.Done(SessionResult.Opened(var session), _)) {
                present = keys.sessions().history();
                keys.group().submit(Sessions.closeCommand(session), _ -> {});
              }
              then.accept(outcome);
            });
  }

  /// Passes the history to `asked`, and continues. The first one who asks begins the history. It
  /// stays unnamed if a member does not know histories, or no log has room for them.
  public void name(SessionIds ids, LongConsumer asked, Consumer<Status> failed, Runnable then) {
    if (present != 0) {
      answer(asked, then);
      return;
    }
    nodeThread.execute(() -> {
      present = keys.sessions().history();
      if (present != 0) {
        answer(asked, then);
        return;
      }
      ids.awaitRandom(areRandom -> {
        if (areRandom) {
          begin(
              ids,
              outcome -> {
                switch (outcome) {
                  case Outcome.Done<?> _ -> answer(asked, then);
                  case Outcome.Refused(var reason) when reason == Reason.LOG_FULL -> then.run();
                  case Outcome.Refused(var reason) -> failed.accept(Errors.ofRepeatable(reason));
                  case Outcome.Unknown(var doubt) -> failed.accept(Errors.of(doubt));
                }
              });
        } else {
          then.run();
        }
      });
    });
  }

  private void answer(LongConsumer asked, Runnable then) {
    asked.accept(present);
    then.run();
  }
}
