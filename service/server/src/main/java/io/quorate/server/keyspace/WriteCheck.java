package io.quorate.server.keyspace;

import io.quorate.kv.Command;
import io.quorate.kv.KvCodec;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvView;
import io.quorate.kv.LostValueException;
import io.quorate.kv.ResponseSize;
import io.quorate.kv.StorageGrowth;
import io.quorate.protocol.Engine;
import io.quorate.runtime.Consistency;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.Reply;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Submits a write unless its answer, or the growth of the store, would be too large, estimated
/// from this node's state, or a lost value decides what it changes. The check must precede the
/// submission, since all replicas must execute a command that is in the log.
///
/// @param readers executor for estimates that read keys
public record WriteCheck(
    Keyspace keyspace, long answerBytesMax, int valueBytesMax, Executor readers) {
  /// More than a session adds to a command.
  private static final int SESSION_BYTES = 64;

  /// Submits a write, or answers why not.
  ///
  /// @param submission gets the command to submit. [io.quorate.kv.DecidedWrite#answer] converts its
  ///   answer
  public <C extends Command & KvOperation> void submit(
      C request, Reply<?> reply, Consumer<Command> submission) {
    if (!ResponseSize.canExceed(request, answerBytesMax, valueBytesMax)
        && !StorageGrowth.keepsValues(request)
        && !(isAlone() && request instanceof Command.Txn txn && txn.comparesValues())) {
      submission.accept(request);
      return;
    }
    LongRead held = keyspace.views().newRead(reply::isAbandoned);
    OpenCall estimate = held.endingWith(reply);
    keyspace
        .requests()
        .read(
            Consistency.SERIALIZABLE,
            held::begin,
            estimate,
            read ->
                estimate.answerBy(
                    readers,
                    () -> {
                      KvView view = read.view();
                      if (ResponseSize.wouldExceed(request, view, answerBytesMax)) {
                        estimate.fail(Errors.ANSWER_TOO_LARGE);
                      } else if (!keyspace.size().hasRoomFor(StorageGrowth.of(request, view))) {
                        estimate.fail(Errors.withoutEffect(Errors.of(KvError.NO_SPACE)));
                      } else if (hasLostValue(request, view)) {
                        estimate.fail(Errors.withoutEffect(Errors.of(KvError.VALUE_LOST)));
                      } else {
                        Command command = isAlone() ? decided(request, view) : request;
                        read.end();
                        submission.accept(command);
                      }
                    }));
  }

  private static boolean hasLostValue(KvOperation request, KvView view) {
    try {
      view.readDecidingValues(request);
      return false;
    } catch (LostValueException _) {
      return true;
    }
  }

  private <C extends Command & KvOperation> Command decided(C request, KvView view) {
    return view.decided(request)
        .filter(txn ->
            KvCodec.encode(txn).length() + SESSION_BYTES
                <= keyspace.keys().group().commandBytesMax())
        .<Command>map(txn -> txn)
        .orElse(request);
  }

  /// Whether no other member has to have the values. Then one damaged file is enough to lose a
  /// value that a repeated command needs, so the log has to contain what the values decide. Several
  /// members do without that, and without reading the values first: they can lose such a command
  /// only if a value is damaged on all of them and all are restarted.
  private boolean isAlone() {
    Engine.Status engine = keyspace.status().engine();
    return engine.configuration().isQuorum(engine.self()::equals);
  }
}
