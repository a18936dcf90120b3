package io.quorate.server.cluster;

import io.quorate.net.HostPort;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member of the cluster.
///
/// @param name published by the member when it starts; empty until its first start
/// @param peerUrls where other members connect to it
/// @param clientUrls published by the member when it starts; empty until its first start
/// @param learner true if the member has no vote
public record Member(
    long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);

  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /// A member that has not started yet.
  public static Member added(long id, List<String> peerUrls, boolean learner) {
    return new Member(id, "", peerUrls, List.of(), learner);
  }

  /// The peer addresses that can be parsed. The log may contain invalid ones that an earlier
  /// release accepted. They are skipped with a warning, because an exception would stop every
  /// server at each start.
  public List<HostPort> peerAddresses() {
    return peerUrls.stream().flatMap(this::address).toList();
  }

  private Stream<HostPort> address(String url) {
    try {
      return Stream.of(HttpUrl.parse(url, "the member's peer URLs").hostPort());
    } catch (FlagException | IllegalArgumentException e) {
      LOG.warn(
          "ignored an invalid peer address of member {}: {}; change it with 'etcdctl member update'",
          hasStarted() ? "%x (%s)".formatted(id, name) : Long.toHexString(id),
          e.getMessage());
      return Stream.empty();
    }
  }

  /// For messages: the name of one of these members, or the id if it has none or is not listed.
  public static String nameOf(long id, List<Member> members) {
    return members.stream()
        .filter(member -> member.id == id && member.hasStarted())
        .map(Member::name)
        .findFirst()
        .orElse(Long.toHexString(id));
  }

  public boolean hasStarted() {
    return !name.isEmpty();
  }

  public boolean sharesAddressWith(Member other) {
    return !Collections.disjoint(peerUrls, other.peerUrls);
  }

  public Member published(String asName, List<String> asClientUrls) {
    return new Member(id, asName, peerUrls, asClientUrls, learner);
  }

  Member reachedAt(List<String> urls) {
    return new Member(id, name, urls, clientUrls, learner);
  }

  Member promoted() {
    return new Member(id, name, peerUrls, clientUrls, false);
  }
}
