package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.StatusResponse;
import java.util.List;
import org.apiguardian.api.API;

/// The status of a node.
///
/// @param version the etcd version it presents
/// @param leaderId the leader, as far as the node knows; 0 if it knows none
/// @param revision the keyspace's revision it has applied
/// @param term the Raft term, or the ballot's round
/// @param index the last index of its log it knows to be committed
/// @param appliedIndex the last index it has applied; 0 from an etcd before 3.4
/// @param learner whether it has no vote
/// @param errors as etcd names them: no leader, and the active alarms
@API(status = STABLE)
public record NodeStatus(
    String version,
    long clusterId,
    long memberId,
    long leaderId,
    long revision,
    long term,
    long index,
    long appliedIndex,
    boolean learner,
    List<String> errors) {
  private static final String NO_SPACE = "quorate: no space: ";
  private static final String DAMAGED = "quorate: damaged: ";

  public NodeStatus {
    errors = List.copyOf(errors);
  }

  /// A status without errors.
  public NodeStatus(
      String version,
      long clusterId,
      long memberId,
      long leaderId,
      long revision,
      long term,
      long index,
      long appliedIndex,
      boolean learner) {
    this(
        version,
        clusterId,
        memberId,
        leaderId,
        revision,
        term,
        index,
        appliedIndex,
        learner,
        List.of());
  }

  static NodeStatus of(StatusResponse response) {
    var header = response.getHeader();
    return new NodeStatus(
        response.getVersion(),
        header.getClusterId(),
        header.getMemberId(),
        response.getLeader(),
        header.getRevision(),
        response.getRaftTerm(),
        response.getRaftIndex(),
        response.getRaftAppliedIndex(),
        response.getIsLearner(),
        response.getErrorsList());
  }

  public boolean knowsLeader() {
    return leaderId != 0;
  }

  /// Whether it refuses writes because a quota or its disk is full.
  public boolean hasNoSpace() {
    return errors.stream().anyMatch(error -> error.contains("alarm:NOSPACE"));
  }

  /// Whether it refuses changes because the data of a member differ from those of the others.
  public boolean hasCorruptData() {
    return errors.stream().anyMatch(error -> error.contains("alarm:CORRUPT"));
  }

  /// What is full, and what to do about it; only Quorate says that.
  public List<String> shortages() {
    return errorsAfter(NO_SPACE);
  }

  /// What is damaged on its disk, and what to do about it; only Quorate says that.
  public List<String> damages() {
    return errorsAfter(DAMAGED);
  }

  private List<String> errorsAfter(String prefix) {
    return errors.stream()
        .filter(error -> error.startsWith(prefix))
        .map(error -> error.substring(prefix.length()))
        .toList();
  }

  public boolean leads() {
    return leaderId == memberId && knowsLeader();
  }
}
