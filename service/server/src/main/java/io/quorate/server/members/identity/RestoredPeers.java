package io.quorate.server.members.identity;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.PeerCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the founders of a restored cluster have the same data, before they elect a leader.
/// Otherwise, the data of one of them would silently replace those of the others.
public final class RestoredPeers implements PeerCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredPeers.class);

  private static final String ADVICE =
      "stop them, and restore all members with the same release, from the same file and with the"
          + " same --bump-revision";

  private final RestoredFrom own;
  private final Map<String, Long> founders;
  private final Function<List<HostPort>, List<ClusterInfo>> inquiry;

  /// The refusals that were logged.
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /// @param own what this server has
  /// @param founders their ids by name
  public RestoredPeers(RestoredFrom own, Map<String, Long> founders, MemberInquiry inquiry) {
    this(own, founders, inquiry::answers);
  }

  /// @param inquiry asks at all these addresses, and waits for the answers
  RestoredPeers(
      RestoredFrom own,
      Map<String, Long> founders,
      Function<List<HostPort>, List<ClusterInfo>> inquiry) {
    this.own = own;
    this.founders = founders;
    this.inquiry = inquiry;
  }

  @Override
  public void check(NodeId peer, List<HostPort> addresses, Consumer<Optional<String>> verdict) {
    if (!founders.containsValue(peer.value())) {
      verdict.accept(Optional.empty()); // it joined later
      return;
    }
    Thread.ofVirtual()
        .name("restored-peer")
        .start(() -> verdict.accept(refusal(peer, inquiry.apply(addresses))));
  }

  /// @param answers of the peer; none if it cannot be reached
  Optional<String> refusal(NodeId peer, List<ClusterInfo> answers) {
    if (answers.isEmpty()) {
      return Optional.of("it does not say yet from which backup it was restored");
    }
    ClusterInfo info = answers.getFirst();
    Optional<String> difference =
        info.members().isEmpty()
            ? Optional.of("has no data")
            : info.restoredFrom()
                .map(other -> "was restored from " + other)
                .or(() -> Optional.of("was restored by an earlier release"))
                .filter(_ -> info.restoredFrom().filter(own::hasSameContentAs).isEmpty());
    return difference.map(found -> {
      String text =
          "%s %s, but the other member was restored from %s: %s"
              .formatted(name(peer), found, own, ADVICE);
      if (logged.add(text)) {
        LOG.error(
            "{} {}, but this member was restored from {}: {}", name(peer), found, own, ADVICE);
      }
      return text;
    });
  }

  private String name(NodeId peer) {
    return founders.entrySet().stream()
        .filter(each -> each.getValue() == peer.value())
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(peer.toString());
  }
}
