package io.quorate.jta.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// A decision log. Each instance of the application has a view of it.
final class SimulatedLog {
  private static final long ID = 7;

  private final Faults faults;
  private final Set<Long> owners = new TreeSet<>();
  private final Map<TransactionId, Decision> decisions = new TreeMap<>();

  /// Transactions whose decisions were replaced by notes.
  private final Set<TransactionId> notes = new TreeSet<>();

  private boolean hasDroppedNotes;

  /// Requests that are under way, and answers.
  private final List<Runnable> messages = new ArrayList<>();

  SimulatedLog(Faults faults) {
    this.faults = faults;
  }

  View open(long owner) {
    owners.add(owner);
    return new View(owner);
  }

  void endLease(long owner) {
    owners.remove(owner);
  }

  /// Delivers what was delayed.
  void deliver() {
    List<Runnable> delayed = List.copyOf(messages);
    messages.clear();
    delayed.forEach(Runnable::run);
  }

  /// The retention has passed.
  void dropNotes() {
    hasDroppedNotes = !notes.isEmpty();
    notes.clear();
  }

  Set<TransactionId> decisions() {
    return decisions.keySet();
  }

  private boolean write(Decision decision) {
    boolean isAlive = owners.contains(decision.transaction().owner());
    if (isAlive) {
      decisions.put(decision.transaction(), decision);
    }
    return isAlive;
  }

  final class View implements DecisionLog {
    private final long owner;
    private final List<TransactionId> forgotten = new ArrayList<>();
    private long transactions;

    private View(long owner) {
      this.owner = owner;
    }

    @Override
    public TransactionId begin() {
      return new TransactionId(ID, owner, ++transactions);
    }

    @Override
    public CompletableFuture<Boolean> decide(Decision decision, KeyChanges changes) {
      Faults.Fault fault = faults.next("decide");
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      switch (fault) {
        case CRASH_BEFORE -> throw faults.crash();
        case LOST_REQUEST, HALF_OPEN -> messages.add(() -> answer.complete(write(decision)));
        case LOST_ANSWER -> {
          boolean written = write(decision);
          messages.add(() -> answer.complete(written));
        }
        case CRASH_AFTER -> {
          messages.add(() -> write(decision));
          throw faults.crash();
        }
        case TAKEOVER_AFTER -> {
          answer.complete(write(decision));
          faults.takeOver();
        }
        case FAILOVER -> answer.complete(false); // a refusal
        case NONE, RECOVERY, TAKEOVER_BEFORE, LAGGING_FAILOVER -> answer.complete(write(decision));
      }
      return answer;
    }

    /// Takes effect after the next read, or never after a crash.
    @Override
    public void forget(TransactionId transaction) {
      forgotten.add(transaction);
    }

    @Override
    public Set<TransactionId> forgotten() {
      return Set.copyOf(forgotten);
    }

    @Override
    public boolean isOwn(TransactionId transaction) {
      return transaction.owner() == owner;
    }

    @Override
    public Content read() {
      Content content = new Content(ID, owners, List.copyOf(decisions.values()));
      notes.addAll(forgotten);
      decisions.keySet().removeAll(forgotten);
      forgotten.clear();
      return content;
    }

    @Override
    public Memory recall(TransactionId transaction) {
      if (decisions.containsKey(transaction) || notes.contains(transaction)) {
        return Memory.COMMITTED;
      }
      return hasDroppedNotes ? Memory.TOO_OLD : Memory.UNDECIDED;
    }

    @Override
    public void dropOldNotes(boolean allAnswer) {}
  }
}
