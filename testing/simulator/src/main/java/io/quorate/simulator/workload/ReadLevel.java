package io.quorate.simulator.workload;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.order.Sequential;
import io.quorate.checker.session.SessionGuarantee;
import io.quorate.checker.session.SessionModel;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import io.quorate.kv.session.SessionLevel;
import io.quorate.simulator.world.Rule;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// The consistency levels of reads, the strongest first, each with the model that the history of
/// its clients must satisfy.
public enum ReadLevel {
  LINEARIZABLE(Optional.empty(), "LinearizableReads", new Linearizable(keys())),
  SEQUENTIAL(Optional.of(SessionLevel.SEQUENTIAL), "SequentialReads", new Sequential(keys())),
  CAUSAL(Optional.of(SessionLevel.CAUSAL), "CausalReads", guarantees(SessionGuarantee.values())),
  MONOTONIC_READS(
      Optional.of(SessionLevel.MONOTONIC_READS),
      "MonotonicReads",
      guarantees(SessionGuarantee.MONOTONIC_READS)),
  READ_YOUR_WRITES(
      Optional.of(SessionLevel.READ_YOUR_WRITES),
      "ReadYourWrites",
      guarantees(SessionGuarantee.READ_YOUR_WRITES)),

  /// Each read may see any state. All writes have one order, whatever the level of reads.
  SERIALIZABLE(
      Optional.empty(), "SerializableReads", guarantees(SessionGuarantee.MONOTONIC_WRITES));

  private final Optional<SessionLevel> session;
  private final String rule;

  @SuppressWarnings("ImmutableEnumChecker") // models are records
  private final Model model;

  ReadLevel(Optional<SessionLevel> session, String rule, Model model) {
    this.session = session;
    this.rule = rule;
    this.model = model;
  }

  private static Model guarantees(SessionGuarantee... all) {
    return new SessionModel(Set.of(all), keys());
  }

  private static KeyValue keys() {
    return new KeyValue(Nil.NIL, NilResult.ABSENT);
  }

  /// The name in requests.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// What a read must see of its session; empty if the level does not depend on it.
  public Optional<SessionLevel> session() {
    return session;
  }

  /// The name of the rule that its clients' histories must satisfy.
  public String rule() {
    return rule;
  }

  /// A new workload in which all clients read at this level.
  public Workload workload() {
    return new SessionReads(List.of(this));
  }

  Model model() {
    return model;
  }

  /// Whether the checker finds that a history violates this level.
  public boolean isViolatedBy(History history) {
    return model.check(history, Limit.ordinary()) instanceof Verdict.Violated;
  }

  /// Checks the history of the clients that read at this level.
  public void require(List<Operation> history) {
    HistoryCheck.require(new Rule(rule), model, history);
  }
}
