package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.Task;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.TwoPhaseMessage;
import io.quorate.protocol.commit.Vote;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.protocol.commit.decisionlog.DecisionLogCoordinator;
import io.quorate.runtime.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one transaction over several keyspaces: steps a [DecisionLogCoordinator] and carries out
/// its effects.
///
/// A keyspace needs no process of its own. A message to it is a command in the log of its group,
/// and the command's result is its answer. So votes and locks are as durable as any write.
///
/// For example, a client of node `n1` puts `ada` in the keyspace `north` and `bob` in the keyspace
/// `south`. The transaction gets the id `n1/3/17`: the 17th of the node's epoch 3. Each of these
/// commands becomes an entry of a replicated log:
///
/// | | command | log of | effect |
/// | --- | --- | --- | --- |
/// | 1 | [Command.Prepare] with the put of `ada` | `north` | locks `ada`; the result is a Yes |
/// | 2 | [Command.Prepare] with the put of `bob` | `south` | locks `bob`; the result is a Yes |
/// | 3 | [DecisionLogCommand.Decide] commit | decisions | committed; the client is answered |
/// | 4 | [Command.Finish] with commit | `north` | puts `ada` and unlocks it |
/// | 5 | [Command.Finish] with commit | `south` | puts `bob` and unlocks it |
/// | 6 | [DecisionLogCommand.Complete] | decisions | recovery need not repeat 4 and 5 |
///
/// 1 and 2 are submitted at the same time, and so are 4 and 5. If `south` refuses, because another
/// transaction holds a lock on `bob`, there is no 3: the client is told of the abort, and `north`
/// gets a [Command.Finish] with abort.
///
/// If `n1` stops, [TransactionRecovery] on other nodes ends the transaction:
///
/// | `n1` stops after | what happens |
/// | --- | --- |
/// | 1 or 2 | After [TransactionOptions#inDoubtAfter] the leader of each prepared keyspace submits `Decide` abort. It is the first decision, so the keyspace aborts and unlocks. |
/// | 3 or 4 | The leaders submit `Decide` abort as well. The answer is commit, since the first decision stands, and they continue with 4 and 5. |
/// | 5 | The leader of the decision log finds a commit that is not completed. It repeats 4 and 5, which have no effect, and continues with 6. |
/// | 6 | Nothing is left to do. |
///
/// If `n1` has submitted 3 but is only slow, the first of the two decisions in the log counts, and
/// `n1` obeys it, too.
///
/// Used on the node's thread.
final class ActiveTransaction {
  private final TransactionId id;
  private final Bytes encodedId;
  private final TransactionMetadata metadata;
  private final SortedMap<NodeId, Branch> branches = new TreeMap<>();
  private final Transaction.AnswerWhen answerWhen;
  private final CoordinatorContext context;
  private final Consumer<TransactionResult> reply;
  private final Runnable onDecision;
  private final Runnable onEnd;
  private final DecisionLogCoordinator process;

  private final ArrayDeque<CommitInput> inputs = new ArrayDeque<>();

  /// Effects of the last step that are not carried out yet.
  private final ArrayDeque<CommitEffect> effects = new ArrayDeque<>();

  private boolean stepping;

  /// The number of the timer that counts; earlier ones are disarmed.
  private long timer;

  /// Whether a command to the decision log has no answer yet.
  private boolean decisionPending;

  /// Keyspaces whose [Command.Finish] has no answer yet.
  private final SortedSet<NodeId> finishPending = new TreeSet<>();

  private final SortedMap<String, Long> revisions = new TreeMap<>();
  private boolean hasAllVotes;
  private boolean decided;
  private boolean answered;

  /// The first reason for an abort.
  private TransactionResult.@Nullable AbortReason abortReason;

  /// @param reply called once with the result
  /// @param onDecision called when this is not [undecided][#isUndecided] any more
  /// @param onEnd called when nothing is left to do
  ActiveTransaction(
      TransactionId id,
      TransactionMetadata metadata,
      List<Branch> branches,
      Transaction.AnswerWhen answerWhen,
      CoordinatorContext context,
      Consumer<TransactionResult> reply,
      Runnable onDecision,
      Runnable onEnd) {
    this.id = id;
    this.encodedId = TransactionMetadata.encodeId(id);
    this.metadata = metadata;
    branches.forEach(branch -> this.branches.put(branch.participant().id(), branch));
    this.answerWhen = answerWhen;
    this.context = context;
    this.reply = reply;
    this.onDecision = onDecision;
    this.onEnd = onEnd;
    TransactionOptions options = context.options();
    this.process =
        new DecisionLogCoordinator(id, new CommitOptions(options.voteTimeout(), options.retry()));
  }

  void begin() {
    input(
        new CommitInput.Begin(
            branches.keySet().stream().map(each -> new Task(each, Bytes.EMPTY)).toList()));
  }

  /// Tells the client that the outcome is unknown, unless it has an answer.
  void answerUnknown() {
    answer(new TransactionResult.Unknown(Optional.of(id)));
  }

  boolean isUndecided() {
    return !decided;
  }

  /// Whether it is undecided because a keyspace has not voted yet.
  boolean awaitsVotes() {
    return !decided && !hasAllVotes;
  }

  TransactionId id() {
    return id;
  }

  // ---- the process and its effects

  private void input(CommitInput input) {
    inputs.add(input);
    step();
  }

  /// Carries out all effects of a step before the next step. Inputs that arrive meanwhile wait.
  private void step() {
    if (stepping) {
      return;
    }
    stepping = true;
    while (!(effects.isEmpty() && inputs.isEmpty())) {
      if (effects.isEmpty()) {
        effects.addAll(process.step(inputs.remove()));
      } else {
        carryOut(effects.remove());
      }
    }
    stepping = false;
  }

  private void carryOut(CommitEffect effect) {
    switch (effect) {
      case CommitEffect.Send(var to, var message) -> send(to, message);
      case CommitEffect.Submit(var command) -> submit(command);
      case CommitEffect.Emit(var event) -> handle(event);
      case CommitEffect.Arm(var delay, _) -> arm(delay);
      case CommitEffect.Disarm() -> timer++;
      case CommitEffect.Force _, CommitEffect.Write _, CommitEffect.Call _ ->
          throw new IllegalStateException("not an effect of a coordinator: " + effect);
    }
  }

  private void arm(Duration delay) {
    long armed = ++timer;
    context
        .scheduler()
        .schedule(
            delay,
            () -> {
              if (armed == timer) {
                expire("its votes in time");
              }
            });
  }

  private void expire(String missing) {
    rememberAbortReason(
        new TransactionResult.AbortReason.Unavailable("the transaction did not get " + missing));
    input(new CommitInput.Expired());
  }

  private void rememberAbortReason(TransactionResult.AbortReason reason) {
    if (abortReason == null) {
      abortReason = reason;
    }
  }

  // ---- keyspaces

  private void send(NodeId to, CommitMessage message) {
    Branch branch = branches.get(to);
    if (branch == null) {
      throw new IllegalStateException("%s has no participant %s".formatted(id, to));
    }
    switch (message) {
      case TwoPhaseMessage.Prepare _ -> prepare(branch);
      case TwoPhaseMessage.Decide(var outcome) ->
          finish(branch.participant(), outcome == CommitOutcome.COMMITTED);
      default -> throw new IllegalStateException("not a message to a keyspace: " + message);
    }
  }

  private void prepare(Branch branch) {
    Participant keyspace = branch.participant();
    keyspace.submit(
        new Command.Prepare(encodedId, metadata.encode(), branch.part()),
        outcome -> prepared(keyspace, outcome));
  }

  private void prepared(Participant keyspace, Outcome<KvResult> outcome) {
    switch (outcome) {
      case Outcome.Done(KvResponse.Prepare _, _) -> vote(keyspace, Vote.YES);
      case Outcome.Done(var refusal, _) ->
          refuse(keyspace, TransactionResult.AbortReason.of(keyspace, refusal));
      case Outcome.Refused(var reason) ->
          refuse(keyspace, TransactionResult.AbortReason.Unavailable.keyspace(keyspace, reason));
      case Outcome.Unknown(_) -> {
        // The keyspace may be prepared, and is told of the abort after a timeout, not after a No.
        if (!decided) {
          expire("the vote of keyspace " + keyspace.name());
        }
      }
    }
  }

  private void refuse(Participant keyspace, TransactionResult.AbortReason reason) {
    rememberAbortReason(reason);
    vote(keyspace, Vote.NO);
  }

  private void vote(Participant keyspace, Vote vote) {
    input(new CommitInput.Deliver(keyspace.id(), new TwoPhaseMessage.Voted(vote)));
  }

  private void finish(Participant keyspace, boolean commit) {
    NodeId participant = keyspace.id();
    if (!finishPending.add(participant)) {
      return;
    }
    keyspace.submitIdempotent(
        new Command.Finish(encodedId, commit),
        outcome -> {
          finishPending.remove(participant);
          if (outcome
              instanceof Outcome.Done(KvResponse.Finish(var revision, var wasPrepared), _)) {
            if (commit && wasPrepared) {
              revisions.put(keyspace.name(), revision);
            }
            acknowledge(participant);
          } else if (context.keyspaces().isDropped(participant)) {
            acknowledge(participant);
          } else {
            followMove(keyspace);
          }
        });
  }

  /// This node may have given up the replica with which the transaction began.
  private void followMove(Participant keyspace) {
    context
        .keyspaces()
        .find(keyspace.name())
        .filter(present -> present.id().equals(keyspace.id()))
        .ifPresent(present ->
            branches.computeIfPresent(
                present.id(), (_, branch) -> new Branch(present, branch.part())));
  }

  private void acknowledge(NodeId participant) {
    input(new CommitInput.Deliver(participant, new TwoPhaseMessage.Acknowledge()));
  }

  // ---- the decision log and the client

  /// If there is no answer, the process submits the command again when its timer expires. A node
  /// that stops submits nothing more, and answers its client while it can.
  private void submit(DecisionLogCommand command) {
    if (decisionPending) {
      return;
    }
    decisionPending = true;
    hasAllVotes = true;
    context.submit(
        command,
        outcome -> {
          decisionPending = false;
          switch (outcome) {
            case Outcome.Done(var answer, _) -> input(new CommitInput.DecisionLogAnswered(answer));
            case Outcome.Refused(var reason) when reason == Outcome.Reason.STOPPED ->
                answerUnknown();
            case Outcome.Unknown(var doubt) when doubt == Outcome.Doubt.STOPPED -> answerUnknown();
            case Outcome.Refused(_), Outcome.Unknown(_) -> {}
          }
        });
  }

  private void handle(CommitEvent event) {
    switch (event) {
      case CommitEvent.Decided(var outcome) -> {
        decided = true;
        if (outcome == CommitOutcome.ABORTED) {
          answerAborted();
        } else if (answerWhen == Transaction.AnswerWhen.DECIDED) {
          answerCommitted();
        }
        onDecision.run();
      }
      case CommitEvent.OutcomeLost() -> {
        decided = true;
        answerUnknown();
        onDecision.run();
      }
      case CommitEvent.Ended() -> {
        answerCommitted(); // unless it has an answer
        branches.clear(); // timers keep this object for some time
        onEnd.run();
      }
      case CommitEvent.InDoubt _,
          CommitEvent.Blocked _,
          CommitEvent.Finished _,
          CommitEvent.HeuristicOutcome _ ->
          throw new IllegalStateException("not an event of the first coordinator: " + event);
    }
  }

  /// Without a reason all keyspaces have voted Yes: recovery has aborted the transaction first.
  private void answerAborted() {
    answer(
        new TransactionResult.Aborted(
            abortReason != null
                ? abortReason
                : new TransactionResult.AbortReason.Unavailable(
                    "the transaction was closed by another node")));
  }

  private void answerCommitted() {
    answer(new TransactionResult.Committed(Optional.of(id), revisions));
  }

  private void answer(TransactionResult result) {
    if (!answered) {
      answered = true;
      reply.accept(result);
    }
  }
}
