package io.quorate.server.cluster;

import io.quorate.server.cluster.MemberAnswer.Refusal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// The members at one point of the log, and the rules for changing them. Immutable.
///
/// Ids are never reused: the ids of removed members are kept for ever, as in etcd. A peer address
/// belongs to at most one member.
///
/// @param byId the current members
/// @param removed ids of removed members
/// @param version log index of the last change
public record MemberList(SortedMap<Long, Member> byId, SortedSet<Long> removed, long version) {
  public static final MemberList EMPTY =
      new MemberList(new TreeMap<>(Long::compareUnsigned), new TreeSet<>(Long::compareUnsigned), 0);

  public MemberList {
    byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
    removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
  }

  public List<Member> members() {
    return List.copyOf(byId.values());
  }

  Member member(long id) {
    return Optional.ofNullable(byId.get(id)).orElseThrow();
  }

  /// The reason to refuse this command, or empty if it is allowed.
  public Optional<Refusal> refusal(MemberCommand command) {
    return switch (command) {
      case MemberCommand.FoundCluster _, MemberCommand.Readmit _ -> Optional.empty();
      case MemberCommand.Publish(var id, _, _) -> unless(byId.containsKey(id), Refusal.NOT_FOUND);
      case MemberCommand.BeginRejoin(var id) -> unless(byId.containsKey(id), Refusal.NOT_FOUND);
      case MemberCommand.Change change when change.basis() < version ->
          Optional.of(Refusal.CHANGED);
      case MemberCommand.Add add -> refusal(add);
      case MemberCommand.Remove remove -> refusal(remove);
      case MemberCommand.Replace(var basis, var id, var successor, var strict) ->
          refusal(new MemberCommand.Remove(basis, id, strict))
              .or(() -> without(id, basis).conflict(successor));
      case MemberCommand.Move(_, var id, var urls) ->
          byId.containsKey(id)
              ? unless(!isTaken(id, urls), Refusal.ADDRESS_TAKEN)
              : Optional.of(Refusal.NOT_FOUND);
      case MemberCommand.Promote promote -> refusal(promote);
    };
  }

  /// The list after a command that was not refused.
  ///
  /// @param index of the command in the log
  MemberList after(MemberCommand command, long index) {
    return switch (command) {
      case MemberCommand.FoundCluster(var founders) ->
          byId.isEmpty() ? foundedBy(founders, index) : this;
      case MemberCommand.Publish(var id, var name, var urls) ->
          with(id, member -> member.published(name, urls), version);
      case MemberCommand.BeginRejoin _, MemberCommand.Readmit _ -> this;
      case MemberCommand.Add add -> with(add.member(), index);
      case MemberCommand.Remove(_, var id, _) -> without(id, index);
      case MemberCommand.Replace(_, var id, var successor, _) ->
          without(id, index).with(successor, index);
      case MemberCommand.Move(_, var id, var urls) ->
          with(id, member -> member.reachedAt(urls), index);
      case MemberCommand.Promote(_, var id, _) -> with(id, Member::promoted, index);
    };
  }

  private Optional<Refusal> refusal(MemberCommand.Add add) {
    Member member = add.member();
    if (add.strict() && !member.learner() && !mayGetVoter(false)) {
      return Optional.of(Refusal.NOT_ENOUGH_STARTED);
    }
    long learners = byId.values().stream().filter(Member::learner).count();
    return conflict(member)
        .or(() ->
            unless(!member.learner() || learners < add.learnersMax(), Refusal.TOO_MANY_LEARNERS));
  }

  private Optional<Refusal> conflict(Member added) {
    if (byId.containsKey(added.id()) || removed.contains(added.id())) {
      return Optional.of(Refusal.ID_TAKEN);
    }
    return unless(!isTaken(added.id(), added.peerUrls()), Refusal.ADDRESS_TAKEN);
  }

  private Optional<Refusal> refusal(MemberCommand.Remove remove) {
    Member member = byId.get(remove.id());
    if (member == null) {
      return Optional.of(Refusal.NOT_FOUND);
    }
    return unless(
        member.learner() || !remove.strict() || mayLoseVoter(member), Refusal.NOT_ENOUGH_STARTED);
  }

  private Optional<Refusal> refusal(MemberCommand.Promote promote) {
    Member member = byId.get(promote.id());
    if (member == null) {
      return Optional.of(Refusal.NOT_FOUND);
    }
    if (!member.learner()) {
      return Optional.of(Refusal.NOT_A_LEARNER);
    }
    return unless(!promote.strict() || mayGetVoter(true), Refusal.NOT_ENOUGH_STARTED);
  }

  /// Whether a majority of the voters will have started once another voter is added. Growing from
  /// one voter to two is always allowed: otherwise a single server could never be extended.
  private boolean mayGetVoter(boolean started) {
    long votersStarted = votersStarted(byId.values());
    long votersThen = voters() + 1;
    return (votersStarted == 1 && votersThen == 2)
        || votersStarted + (started ? 1 : 0) >= votersThen / 2 + 1;
  }

  private boolean mayLoseVoter(Member member) {
    long votersThen = voters() - 1;
    long startedThen =
        votersStarted(byId.values().stream().filter(each -> !each.equals(member)).toList());
    return votersThen > 0 && startedThen >= votersThen / 2 + 1;
  }

  private long voters() {
    return byId.values().stream().filter(member -> !member.learner()).count();
  }

  private static long votersStarted(Iterable<Member> among) {
    long count = 0;
    for (Member member : among) {
      if (!member.learner() && member.hasStarted()) {
        count++;
      }
    }
    return count;
  }

  private boolean isTaken(long by, List<String> urls) {
    return byId.values().stream()
        .filter(member -> member.id() != by)
        .anyMatch(member -> !Collections.disjoint(member.peerUrls(), urls));
  }

  private static Optional<Refusal> unless(boolean allowed, Refusal otherwise) {
    return allowed ? Optional.empty() : Optional.of(otherwise);
  }

  private MemberList foundedBy(List<Member> founders, long index) {
    MemberList founded = this;
    for (Member founder : founders) {
      founded = founded.with(founder, index);
    }
    return founded;
  }

  private MemberList with(long id, UnaryOperator<Member> how, long index) {
    return with(how.apply(member(id)), index);
  }

  private MemberList with(Member member, long index) {
    SortedMap<Long, Member> more = new TreeMap<>(byId);
    more.put(member.id(), member);
    return new MemberList(more, removed, index);
  }

  private MemberList without(long id, long index) {
    SortedMap<Long, Member> fewer = new TreeMap<>(byId);
    fewer.remove(id);
    SortedSet<Long> more = new TreeSet<>(removed);
    more.add(id);
    return new MemberList(fewer, more, index);
  }
}
