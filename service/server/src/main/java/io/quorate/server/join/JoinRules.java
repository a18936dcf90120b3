package io.quorate.server.join;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.Placement;
import io.quorate.server.flags.ServerOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Whether a server without data may become a member. Pure.
///
/// | the member at its address | the server |
/// | --- | --- |
/// | none | is added, unless an operator has removed its name or address |
/// | has started | replaces it, unless it is draining, or a keyspace has no majority without it |
/// | has never started | replaces it, also without a certificate: an operator has named that address |
///
/// A member that has never started is replaced like any other, because it may have voted before it
/// could register.
///
/// @param options of the member that decides
record JoinRules(ServerOptions options, ClusterState state) {
  Optional<Member> predecessorOf(Member applicant) {
    return state.members().stream().filter(applicant::sharesAddressWith).findFirst();
  }

  /// The disk may only be unmounted, and a replaced member cannot return. Members that are down
  /// count, since they may. The other groups check the removal themselves.
  private Optional<KeyspaceEntry> keyspaceThatNeeds(Member former) {
    Set<NodeId> others = new HashSet<>(state.memberIds());
    NodeId id = new NodeId(former.id());
    others.remove(id);
    return state.catalogue().entries().stream()
        .filter(entry -> needs(entry.placement(), id, others))
        .findFirst();
  }

  /// During a move, the voters are between the old holders and the new ones.
  private static boolean needs(Placement placement, NodeId former, Set<NodeId> others) {
    List<NodeId> holders =
        Stream.concat(placement.members().stream(), placement.leaving().stream()).toList();
    long gone = holders.stream().filter(holder -> !others.contains(holder)).count();
    return holders.contains(former) && 2 * gone >= placement.members().size();
  }

  /// The reason to refuse a request, with the operator's next step.
  Optional<String> refusal(JoinRequest request, boolean hasCertificate) {
    Member applicant = request.member();
    Optional<Member> predecessor = predecessorOf(applicant);
    if (!request.engine().equals(options.engine().word())) {
      return Optional.of("the cluster needs --engine=" + options.engine().word());
    }
    if (predecessor.filter(member -> state.isDraining(member.id())).isPresent()) {
      return Optional.of("an operator is removing the member at this address");
    }
    Optional<KeyspaceEntry> stranded = predecessor.flatMap(this::keyspaceThatNeeds);
    if (stranded.isPresent()) {
      return Optional.of(
          "keyspace %s has no majority without the former disk of this member; bring that back, or run 'quorate keyspace restore --replace' or 'quorate keyspace drop --force'"
              .formatted(stranded.get().name()));
    }
    if (predecessor
        .filter(member -> !member.hasStarted() && member.peerUrls().equals(applicant.peerUrls()))
        .isPresent()) {
      return Optional.empty();
    }
    String byHand =
        predecessor
            .map(member -> "'quorate rejoin %x'".formatted(member.id()))
            .orElse(
                "'quorate member add %s --peer-urls=%s'"
                    .formatted(applicant.name(), String.join(",", applicant.peerUrls())));
    if (predecessor.isEmpty() && state.tombstones().find(applicant).isPresent()) {
      return Optional.of("an operator has removed this member; to let it return, run " + byHand);
    }
    if (!hasCertificate || !applicant.peerAddresses().stream().allMatch(HostPort::tls)) {
      return Optional.of(
          "joining needs https and a peer certificate of --peer-trusted-ca-file; without them, run "
              + byHand);
    }
    if (options.initialClusterState() != ServerOptions.InitialClusterState.AUTO) {
      return Optional.of(
          "it admits no server, because it runs without --initial-cluster-state=auto; run "
              + byHand);
    }
    return state.members().stream()
        .filter(member ->
            member.hasStarted()
                && member.name().equals(applicant.name()) != member.sharesAddressWith(applicant))
        .findFirst()
        .map(other ->
            "member %s is at %s; use both that name and that address or neither, or run 'quorate member update %x'"
                .formatted(other.name(), String.join(",", other.peerUrls()), other.id()));
  }
}
