package io.quorate.server.start.join;

import io.quorate.net.HostPort;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.ServerOptions;
import java.util.Optional;

/// Whether a server without data may become a member. Pure.
///
/// | the member at its address | the server |
/// | --- | --- |
/// | none | is added, unless an operator has removed its name or address |
/// | has started | replaces it, unless it is draining |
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
    if (predecessor
        .filter(member -> !member.hasStarted() && member.peerUrls().equals(applicant.peerUrls()))
        .isPresent()) {
      return Optional.empty();
    }
    String byHand =
        predecessor
            .map(member ->
                "'quorate rejoin %s'".formatted(Member.nameOf(member.id(), state.members())))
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
            "member %s is at %s; use both that name and that address or neither, or run 'quorate member update %s'"
                .formatted(other.name(), String.join(",", other.peerUrls()), other.name()));
  }
}
