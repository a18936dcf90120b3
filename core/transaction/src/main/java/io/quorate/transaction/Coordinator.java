package io.quorate.transaction;

import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.plan.RequestCheck;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Commits transactions for the clients of one node. Checks each ([TransactionCheck]), and chooses
/// how it is committed:
///
/// - One that writes to one keyspace, and has read in no other, is one command there.
/// - One that writes nothing is validated ([ReadValidation]).
/// - Any other takes two phases ([ActiveTransaction]).
///
/// May be called by any thread; answers come on the node's.
public final class Coordinator {
  private static final long NO_RESERVATION = 0;

  /// A transaction that a client commits.
  ///
  /// @param reservation the one that it holds, which ends with the commit
  private record Request(
      Transaction transaction, long reservation, Consumer<TransactionResult> reply) {
    void abort(TransactionResult.AbortReason reason) {
      reply.accept(new TransactionResult.Aborted(reason));
    }
  }

  private final CoordinatorContext context;
  private final ActiveTransactions active;
  private final ReadAgainHandler readAgain;

  /// See [ReadRevisions#check].
  private final Set<NodeId> upToDate = new HashSet<>();

  /// Transactions that wait for reservations of reads before they begin.
  private int behindReads;

  /// @param self this node; no other takes epochs in its name
  public Coordinator(
      NodeId self,
      Group<DecisionLogMachine, DecisionLogAnswer> decisions,
      Participants keyspaces,
      CoordinatorLog log,
      Scheduler scheduler,
      TransactionOptions options) {
    this.context = new CoordinatorContext(self, decisions, keyspaces, log, scheduler, options);
    this.active = new ActiveTransactions(context);
    this.readAgain = new ReadAgainHandler(scheduler, self.value(), options.openMax());
  }

  CoordinatorContext context() {
    return context;
  }

  /// Reads again, at once, what an aborted transaction had read, so that its next attempt can use
  /// that. Until its commit, or for a bounded time, other transactions that conflict with it and
  /// have not begun wait.
  ///
  /// @param aborted its reads, and the keys that it writes; values do not matter
  /// @param isAbandoned whether the answer is not needed any more
  /// @param reply gets nothing if that cannot be read now: the next attempt reads key by key then
  public void readAgain(
      Transaction aborted, BooleanSupplier isAbandoned, Consumer<Optional<ReadAgainResult>> reply) {
    OneTimeCallback<Optional<ReadAgainResult>> answer = new OneTimeCallback<>(reply);
    List<Branch> branches = new ArrayList<>();
    aborted
        .parts()
        .forEach((name, part) ->
            context
                .keyspaces()
                .find(name)
                .filter(
                    keyspace -> aborted.fits(keyspace) && !context.keyspaces().isRestoring(name))
                .filter(_ -> RequestCheck.check(part, context.options().opsMax()).isEmpty())
                .ifPresent(keyspace -> branches.add(new Branch(keyspace, part))));
    if (branches.isEmpty()
        || branches.size() < aborted.parts().size()
        || branches.size() > context.options().participantsMax()) {
      answer.accept(Optional.empty());
    } else {
      context.scheduler().execute(() -> readAgain.read(branches, isAbandoned, answer));
    }
  }

  /// Commits a transaction, or does nothing of it.
  ///
  /// @param reply called once with the result
  public void commit(Transaction transaction, Consumer<TransactionResult> reply) {
    commit(new Request(transaction, NO_RESERVATION, new OneTimeCallback<>(reply)));
  }

  /// As [#commit], for a transaction that has begun again with a [ReadAgainResult].
  ///
  /// @param reservation [ReadAgainResult#reservation]; it ends with the commit
  public void commitReserved(
      Transaction transaction, long reservation, Consumer<TransactionResult> reply) {
    Consumer<TransactionResult> end =
        result -> {
          context.scheduler().execute(() -> readAgain.end(reservation));
          reply.accept(result);
        };
    commit(new Request(transaction, reservation, new OneTimeCallback<>(end)));
  }

  private void commit(Request request) {
    Transaction transaction = request.transaction;
    if (transaction.parts().keySet().stream().allMatch(name -> isKnown(transaction, name))) {
      check(request);
    } else {
      context
          .keyspaces()
          .refresh(outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
              check(request);
            } else {
              request.abort(unavailable("the catalogue of keyspaces cannot be read"));
            }
          });
    }
  }

  private boolean isKnown(Transaction transaction, String name) {
    return context.keyspaces().find(name).filter(transaction::fits).isPresent()
        && !context.keyspaces().isRestoring(name);
  }

  private static TransactionResult.AbortReason unavailable(String what) {
    return new TransactionResult.AbortReason.Unavailable(what);
  }

  private void check(Request request) {
    TransactionCheck check = new TransactionCheck(request.transaction, context);
    check
        .refusal()
        .ifPresentOrElse(
            request::abort,
            () -> context.scheduler().execute(() -> readKeptValues(request, check)));
  }

  /// Replaces puts that keep the value of their key. On the node's thread, as all that follows.
  private void readKeptValues(Request request, TransactionCheck check) {
    if (check.branches().stream().noneMatch(KeptValues::areIn)) {
      checkReads(request, check.branches());
      return;
    }
    KeptValues.resolve(
        check.branches(),
        context.scheduler(),
        context.options().bytesMax(),
        resolved ->
            resolved.stream()
                .flatMap(branch -> check.sizeRefusal(branch).stream())
                .findFirst()
                .ifPresentOrElse(request::abort, () -> checkReads(request, resolved)),
        request::abort);
  }

  // ---- the three ways to commit

  private void checkReads(Request request, List<Branch> branches) {
    ReadRevisions.check(
        branches,
        request.transaction.histories(),
        upToDate,
        () -> {
          if (branches.stream().allMatch(branch -> branch.part().writes().isEmpty())) {
            new ReadValidation(branches, request.reply).begin();
          } else {
            commitWrites(request, branches);
          }
        },
        request::abort);
  }

  private void commitWrites(Request request, List<Branch> branches) {
    long since = context.scheduler().nanoTime();
    afterReservations(
        request,
        branches,
        () -> {
          if (branches.size() == 1) {
            commitInOnePhase(branches.getFirst(), request.reply);
          } else {
            active.begin(branches, request.transaction, since, request.reply);
          }
        });
  }

  /// A transaction waits for earlier reservations that conflict with it, in all its keyspaces,
  /// before it locks anything. One that holds a reservation has waited before. One with a single
  /// keyspace needs none of those that are active, which may wait for another keyspace.
  private void afterReservations(Request request, List<Branch> branches, Runnable begin) {
    int open = behindReads + (branches.size() == 1 ? 0 : active.size());
    if (readAgain.isHeld(request.reservation)) {
      begin.run();
    } else if (open >= context.options().openMax()) {
      request.abort(unavailable("this node has too many transactions open"));
    } else {
      behindReads++;
      ReadReservations.afterConflicting(
          branches,
          context.scheduler(),
          () -> {
            behindReads--;
            begin.run();
          });
    }
  }

  private static void commitInOnePhase(Branch branch, Consumer<TransactionResult> reply) {
    Participant keyspace = branch.participant();
    keyspace.submit(
        new Command.Commit(branch.part()), outcome -> reply.accept(resultOf(keyspace, outcome)));
  }

  private static TransactionResult resultOf(Participant keyspace, Outcome<KvResult> outcome) {
    return switch (outcome) {
      case Outcome.Done(KvResponse.Commit(var revision), _) -> {
        SortedMap<String, Long> revisions = new TreeMap<>();
        revisions.put(keyspace.name(), revision);
        yield new TransactionResult.Committed(Optional.empty(), revisions);
      }
      case Outcome.Done(var refusal, _) ->
          new TransactionResult.Aborted(TransactionResult.AbortReason.of(keyspace, refusal));
      case Outcome.Refused(var reason) ->
          new TransactionResult.Aborted(
              TransactionResult.AbortReason.Unavailable.keyspace(keyspace, reason));
      case Outcome.Unknown(_) -> new TransactionResult.Unknown(Optional.empty());
    };
  }

  // ---- for recovery

  /// Whether this node knows the outcome of a transaction that it has coordinated by classic
  /// two-phase commit.
  boolean knowsOutcome(TransactionId id) {
    return context.log().isCommitted(id) || context.log().isComplete(id.epoch());
  }
}
