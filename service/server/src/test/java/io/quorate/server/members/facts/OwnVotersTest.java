package io.quorate.server.members.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnVotersTest {
  /// A letter is a member in that zone, `-` one without a zone, `?` one that has never started, and
  /// a capital letter one that is draining.
  @ParameterizedTest
  @CsvSource({
    "abc, 0, 0",
    "abca, 0, 3",
    "abca, 3, 3",
    "abcd, 0, 0",
    "aabbc, 0, 0",
    "aabbc, 3, 5",
    "aaabc, 3, 3",
    "aabbcc, 0, 0",
    "aabbcc, 3, 5",
    "aaabbc, 0, 5",
    "aaaabbcc, 0, 7",
    "aaaaaaabc, 3, 3",
    "aabb, 0, 0",
    "aaabb, 3, 5",
    "aaa, 0, 0",
    "----, 0, 0",
    "------, 3, 5",
    "aab-, 0, 3",
    "abc?, 0, 0",
    "abca?, 0, 3",
    "Abca, 0, 3",
    "abC, 3, 0"
  })
  void no_zone_needs_half_of_the_voters(String zones, int defaultReplicas, int voters) {
    List<Member> members = new ArrayList<>();
    SortedMap<NodeId, String> zoneOf = new TreeMap<>();
    SortedSet<NodeId> draining = new TreeSet<>();
    for (char zone : zones.toCharArray()) {
      NodeId id = new NodeId(members.size() + 1);
      members.add(new Member(id.value(), zone == '?' ? "" : "n" + id, List.of(), List.of(), false));
      if (Character.isLetter(zone)) {
        zoneOf.put(id, String.valueOf(Character.toLowerCase(zone)));
      }
      if (Character.isUpperCase(zone)) {
        draining.add(id);
      }
    }
    PlacementSettings settings =
        new PlacementSettings(
            defaultReplicas, false, Duration.ofMinutes(10), 2, draining, zoneOf, new TreeSet<>());
    assertThat(OwnVoters.countByZones(settings, members)).isEqualTo(voters);
  }
}
