package io.quorate.server.keyspace;

import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.plan.DecidedWrite;
import io.quorate.kv.state.KvView;
import io.quorate.kv.state.ResponseSize;
import io.quorate.kv.state.StorageGrowth;
import io.quorate.protocol.Engine;
import io.quorate.runtime.Consistency;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.KvReply;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's put, deletion or txn, from its check to its response.
///
/// | stage | thread | what it does |
/// | --- | --- | --- |
/// | [#begin] | the caller's | skips the estimate if the request alone shows that the write is small |
/// | [#estimate] | a worker | refuses the write if its response or the growth of the store would be too large, or a lost value decides what it changes |
/// | [#submit] | either | passes the command to a `PendingWrite` |
/// | [#accept] | the node's | sends the response |
///
/// The estimate uses this node's state. It must precede the submission, since all replicas must
/// execute a command that is in the log.
public final class ClientWrite implements Consumer<KvResponse> {

  /// More than a session adds to a command.
  private static final int SESSION_BYTES = 64;

  /// The place of a command in a session; see
  /// [io.quorate.server.keyspace.request.KeyspaceRequests#execute].
  public record Numbering(long session, long number, long lowest) {}

  private final Keyspace keyspace;
  private final ReadOptions options;
  private final KvReply<?> out;
  private final @Nullable Numbering numbering;

  /// The request, if the response depends on it. Otherwise only the encoded command stays in memory
  /// while it is in flight.
  private @Nullable KvOperation retained;

  /// @param numbering null for a write that is not a command of a session
  public ClientWrite(
      Keyspace keyspace, ReadOptions options, KvReply<?> out, @Nullable Numbering numbering) {
    this.keyspace = keyspace;
    this.options = options;
    this.out = out;
    this.numbering = numbering;
  }

  /// Executes the write, or answers why not.
  public <C extends Command & KvOperation> void begin(C request) {
    if (!ResponseSize.canExceed(request, answerBytesMax(), out.limits().requestBytesMax())
        && !StorageGrowth.keepsValues(request)
        && !(request instanceof Command.Txn txn && isAlone() && txn.comparesValues())) {
      submit(request, request);
      return;
    }
    LongRead held = keyspace.views().newRead(out.reply()::isAbandoned);
    OpenCall call = held.endingWith(out.reply());
    keyspace
        .requests()
        .read(
            Consistency.SERIALIZABLE,
            held::begin,
            call,
            read -> call.answerBy(out.workers().reads(), () -> estimate(request, read, call)));
  }

  private long answerBytesMax() {
    return numbering == null ? out.limits().answerBytesMax() : out.limits().sessionAnswerBytesMax();
  }

  private <C extends Command & KvOperation> void estimate(C request, LongRead read, OpenCall call) {
    KvView view = read.view();
    if (ResponseSize.wouldExceed(request, view, answerBytesMax())) {
      call.fail(Errors.ANSWER_TOO_LARGE);
    } else if (!keyspace.size().hasRoomFor(StorageGrowth.of(request, view))) {
      call.fail(Errors.withoutEffect(Errors.of(KvError.NO_SPACE)));
    } else if (hasLostValue(request, view)) {
      call.fail(Errors.withoutEffect(Errors.of(KvError.VALUE_LOST)));
    } else {
      Command command = isAlone() ? decided(request, view) : request;
      read.end();
      submit(request, command);
    }
  }

  /// Submits a command for the request, without an estimate. A session may return the stored
  /// response to an earlier attempt, which may have been a [DecidedWrite].
  @SuppressWarnings("ReferenceEquality") // a decided write is another object
  public void submit(KvOperation request, Command command) {
    if (command != request || numbering != null || options.session().isPresent()) {
      retained = request;
    }
    if (numbering == null) {
      keyspace.requests().write(command, out.reply(), this);
    } else {
      keyspace
          .requests()
          .execute(
              numbering.session, numbering.number, numbering.lowest, command, out.reply(), this);
    }
  }

  @Override
  public void accept(KvResponse result) {
    KvResponse response = result;
    if (retained != null) {
      response = DecidedWrite.answer(retained, result);
      keyspace.requests().answered(options, retained, response);
    }
    out.sendWritten(response);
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
    return engine.configuration().isSoleVoter(engine.self());
  }
}
