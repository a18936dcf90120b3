package io.quorate.client;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberListResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// Asks for the members again and again, and adds those that a client does not know to its [Nodes].
/// It ends when the client is closed.
final class MemberDiscovery {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final UnaryCalls calls;

  MemberDiscovery(UnaryCalls calls) {
    this.calls = calls;
  }

  void ask() {
    if (!calls.nodes().isClosed()) {
      var unused =
          calls
              .read(
                  ClusterGrpc.getMemberListMethod(),
                  MemberListRequest.getDefaultInstance(),
                  this::learn)
              .whenComplete(
                  (response, failure) -> calls.environment().schedule(INTERVAL, this::ask));
    }
  }

  /// A learner refuses most requests.
  private MemberListResponse learn(MemberListResponse response) {
    Nodes nodes = calls.nodes();
    Set<String> known = new HashSet<>();
    for (int node = 0; node < nodes.count(); node++) {
      known.add(nodes.endpoint(node).toString());
    }
    response.getMembersList().stream()
        .filter(member -> !member.getIsLearner())
        .flatMap(member -> member.getClientURLsList().stream())
        .filter(url -> !known.contains(url.replaceFirst("^http://", "")))
        .forEach(url -> nodes.learn(url, response.getHeader().getClusterId()));
    return response;
  }
}
