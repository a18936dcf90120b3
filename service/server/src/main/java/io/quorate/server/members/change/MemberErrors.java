package io.quorate.server.members.change;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.cluster.MemberAnswer;
import java.util.List;
import java.util.stream.Collectors;

/// Why the members of the cluster were not changed, or not everywhere, as clients see it.
public final class MemberErrors {
  /// Limit for the peer addresses of one member. Every server stores them and sends them to joining
  /// servers.
  public static final int URLS_MAX = 16;

  public static final Status BAD_URLS =
      Errors.etcd(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid");
  public static final Status TOO_MANY_URLS =
      Status.INVALID_ARGUMENT.withDescription(
          "quorate: a member has at most %d peer addresses".formatted(URLS_MAX));

  private static final int DELAYS_MAX = 3;

  private MemberErrors() {}

  /// The leader of a group refused to change the members. Nothing has changed.
  public static Status of(ChangeRefused.Reason reason) {
    return switch (reason) {
      case NOT_LEADER, TRANSFER_UNDER_WAY, NO_COMMIT_IN_TERM ->
          Errors.etcd(Code.UNAVAILABLE, "etcdserver: leader changed");
      case CHANGE_UNDER_WAY, MEMBERS_CHANGED -> of(MemberAnswer.Refusal.CHANGED);
      case NO_VOTER -> of(MemberAnswer.Refusal.NOT_ENOUGH_STARTED);
      case LEARNER_BEHIND ->
          Errors.etcd(
              Code.FAILED_PRECONDITION,
              "etcdserver: can only promote a learner member which is in sync with leader");
      case INVALID_QUORUMS ->
          Status.FAILED_PRECONDITION.withDescription(
              "quorate: quorums of the configured sizes would not overlap with this number of"
                  + " voters");
      case QUORUM_AT_RISK -> Errors.etcd(Code.UNAVAILABLE, "etcdserver: unhealthy cluster");
    };
  }

  public static Status of(MemberAnswer.Refusal refusal) {
    return switch (refusal) {
      case NOT_FOUND -> Errors.etcd(Code.NOT_FOUND, "etcdserver: member not found");
      case ID_TAKEN -> Errors.etcd(Code.FAILED_PRECONDITION, "etcdserver: member ID already exist");
      case ADDRESS_TAKEN ->
          Errors.etcd(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists");
      case TOO_MANY_LEARNERS ->
          Errors.etcd(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster");
      case NOT_A_LEARNER ->
          Errors.etcd(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member");
      case NOT_ENOUGH_STARTED ->
          Errors.etcd(
              Code.FAILED_PRECONDITION,
              "etcdserver: re-configuration failed due to not enough started members");
      case CHANGED ->
          Status.UNAVAILABLE.withDescription(
              "quorate: another change of the members is in progress; try again");
    };
  }

  public static Status of(MemberAnswer.LastCopy answer) {
    return Status.FAILED_PRECONDITION.withDescription(
        "quorate: the members were not changed: %s; %s, or accept the loss of values with 'quorate member remove --force'"
            .formatted(
                answer.why(),
                answer.isDamaged()
                    ? "try again when 'quorate status' shows no damage"
                    : "try again when they have been read, and their member runs and has caught up"));
  }

  public static Status of(MemberAnswer.NoLeader answer) {
    return Status.UNAVAILABLE.withDescription(
        ("quorate: the members were not changed, since %s has no leader; start the members that are"
                + " down, and try again")
            .formatted(answer.group()));
  }

  public static Status of(MemberAnswer.Draining answer) {
    return Status.UNAVAILABLE.withDescription(
        ("quorate: the member is draining%s%s; it is removed and stops by itself when its replicas have moved, so"
                + " do not stop it; 'quorate status' shows the moves, and 'member promote' cancels the removal")
            .formatted(
                answer.groups().isEmpty() ? "" : " and still holds " + firstOf(answer.groups()),
                answer.obstacle().map(obstacle -> ", but " + obstacle).orElse("")));
  }

  public static Status of(MemberAnswer.NotFollowed answer) {

    return Status.UNAVAILABLE.withDescription(
        ("quorate: the members were changed, but not everywhere yet: %s; start the members that"
                + " are down, stop no other, and do not repeat the change; a removed member stops"
                + " by itself")
            .formatted(firstOf(answer.delays())));
  }

  /// Names only some groups: there may be thousands.
  private static String firstOf(List<String> groups) {
    int others = groups.size() - DELAYS_MAX;
    return groups.stream().limit(DELAYS_MAX).collect(Collectors.joining(", "))
        + (others > 0 ? ", and %d more".formatted(others) : "");
  }
}
