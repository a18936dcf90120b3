package io.quorate.server.members.identity;

import io.quorate.net.HostPort;
import io.quorate.net.InquiryClient;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other members for changes that this server missed while it was down: whether it was
/// removed, and the current addresses of the members.
///
/// A server has no other way to learn this. If it was removed, its peers reject its connections. If
/// the leader has moved to an unknown address, the server receives its messages but cannot answer
/// them.
public final class MemberInquiry {
  private static final Logger LOG = LoggerFactory.getLogger(MemberInquiry.class);

  private final InquiryClient inquirer;
  private final long cluster;
  private final long self;
  private final AtomicBoolean underWay = new AtomicBoolean();
  private final AtomicBoolean warned = new AtomicBoolean();

  public MemberInquiry(InquiryClient inquirer, long cluster, long self) {
    this.inquirer = inquirer;
    this.cluster = cluster;
    this.self = self;
  }

  /// Asks all members at once, on virtual threads. Does nothing while an earlier inquiry is still
  /// running.
  ///
  /// @param removed called if this server was removed. One such answer suffices, because members
  ///   only report committed changes
  /// @param located receives the addresses of the members, combined from all answers
  public void ask(
      Collection<HostPort> others,
      Runnable removed,
      Consumer<Map<NodeId, List<HostPort>>> located) {
    if (underWay.getAndSet(true)) {
      return;
    }
    Thread.ofVirtual()
        .name("member-inquiry")
        .start(() -> {
          try {
            List<ClusterInfo> answers = answers(others);
            if (answers.stream().anyMatch(ClusterInfo::removed)) {
              removed.run();
            } else if (!answers.isEmpty()) {
              located.accept(addresses(answers));
            }
          } finally {
            underWay.set(false);
          }
        });
  }

  /// The answers of the members that respond; waits for all of them or their timeout.
  List<ClusterInfo> answers(Collection<HostPort> others) {
    List<CompletableFuture<Optional<ClusterInfo>>> asked =
        others.stream()
            .map(other ->
                CompletableFuture.supplyAsync(() -> ask(other), Thread::startVirtualThread))
            .toList();
    return asked.stream().flatMap(answer -> answer.join().stream()).toList();
  }

  private Optional<ClusterInfo> ask(HostPort other) {
    try {
      ClusterInfo info = ClusterInfo.decode(inquirer.ask(self, other));
      if (info.cluster() == cluster) {
        return Optional.of(info);
      }
      if (!warned.getAndSet(true)) {
        LOG.error(
            "this server belongs to cluster {}, but {} is a node of cluster {}",
            Long.toHexString(cluster),
            other,
            Long.toHexString(info.cluster()));
      }
    } catch (IOException e) {
      LOG.debug("{} does not answer: {}", other, e.getMessage());
    }
    return Optional.empty();
  }

  /// Combines all reported addresses, because some of the answers may be outdated.
  private static Map<NodeId, List<HostPort>> addresses(List<ClusterInfo> answers) {
    Map<NodeId, List<HostPort>> addresses = new TreeMap<>();
    for (ClusterInfo answer : answers) {
      for (Member member : answer.members()) {
        addresses.merge(
            new NodeId(member.id()),
            member.peerAddresses(),
            (some, others) -> Stream.concat(some.stream(), others.stream()).distinct().toList());
      }
    }
    return addresses;
  }
}
