package io.quorate.simulator.commit;

import static java.util.stream.Collectors.joining;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The complete input of a [CommitSimulation].
///
/// @param votes of the participants 1, 2, ...
/// @param resources of the participants 1, 2, ...
/// @param messageDelay the delay of each message, unless there are random faults
/// @param diskDelay the duration of a forced write
/// @param seed of everything random
public record CommitScenario(
    CommitProtocol protocol,
    List<PlannedVote> votes,
    List<ResourceKind> resources,
    List<CommitFault> faults,
    Optional<RandomFaults> randomFaults,
    Duration messageDelay,
    Duration diskDelay,
    long seed) {
  public static final int PARTICIPANTS_MOST = 9;

  public CommitScenario {
    votes = List.copyOf(votes);
    resources = List.copyOf(resources);
    faults = List.copyOf(faults);
    if (votes.isEmpty() || votes.size() > PARTICIPANTS_MOST) {
      throw new IllegalArgumentException(
          "participants must be from 1 to %d, not %d".formatted(PARTICIPANTS_MOST, votes.size()));
    }
    if (resources.size() != votes.size()) {
      throw new IllegalArgumentException("each participant has one resource");
    }
    List<NodeId> processes = protocol.processes(votes.size());
    for (CommitFault fault : faults) {
      if (!processes.contains(fault.when().process())) {
        throw new IllegalArgumentException(
            "there is no process %s; there are %s"
                .formatted(
                    fault.when().process(),
                    processes.stream().map(NodeId::toString).collect(joining(", "))));
      }
    }
  }

  /// A transaction without faults in which all participants vote Yes.
  public static CommitScenario of(CommitProtocol protocol, int participants) {
    return new CommitScenario(
        protocol,
        Collections.nCopies(participants, PlannedVote.YES),
        Collections.nCopies(participants, ResourceKind.LOG_BASED),
        List.of(),
        Optional.empty(),
        Duration.ofMillis(1),
        Duration.ZERO,
        1);
  }

  public int participants() {
    return votes.size();
  }

  public CommitScenario withVotes(List<PlannedVote> others) {
    return new CommitScenario(
        protocol, others, resources, faults, randomFaults, messageDelay, diskDelay, seed);
  }

  public CommitScenario withFaults(List<CommitFault> others) {
    return new CommitScenario(
        protocol, votes, resources, others, randomFaults, messageDelay, diskDelay, seed);
  }

  public CommitScenario withRandomFaults(RandomFaults other) {
    return new CommitScenario(
        protocol, votes, resources, faults, Optional.of(other), messageDelay, diskDelay, seed);
  }

  public CommitScenario withSeed(long other) {
    return new CommitScenario(
        protocol, votes, resources, faults, randomFaults, messageDelay, diskDelay, other);
  }
}
