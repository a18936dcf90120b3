package io.quorate.server.members.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.Fitness;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.UsedRevisions;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.Finding;
import io.quorate.server.members.facts.Finding.Kind;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.facts.MemberFacts.Contact;
import io.quorate.server.members.facts.MemberHealth;
import io.quorate.server.members.facts.MemberHealth.Certificate;
import io.quorate.server.members.facts.MemberHealth.Condition;
import io.quorate.server.members.facts.MemberHealth.Replica;
import io.quorate.server.members.facts.TestViews;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The members n1, n2 and n3 hold the cluster state and the keyspaces `shop` and `other`. n1
/// observes and leads. The simulator covers outages.
class DiagnosisTest {
  private static final List<NodeId> ALL = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final NodeId N1 = ALL.get(0);
  private static final NodeId N2 = ALL.get(1);
  private static final NodeId N3 = ALL.get(2);
  private static final long SHOP = 1000;
  private static final long OTHER = 1001;
  private static final Instant NOW = Instant.parse("2030-06-01T00:00:00Z");

  private final Map<NodeId, Contact> contacts = new HashMap<>();
  private final Map<NodeId, String> zones = new HashMap<>();
  private final List<Condition> conditionsOfN2 = new ArrayList<>();
  private final List<Certificate> certificatesOfN2 = new ArrayList<>();
  private final SortedSet<AlarmList.Alarm> alarms = new TreeSet<>();
  private Replica shopAtN2 = replica(SHOP, true, Duration.ZERO, Duration.ZERO, List.of(), 0);
  private ArchiveList archives = ArchiveList.EMPTY;
  private UsedRevisions revisions = UsedRevisions.NONE;
  private boolean isShopHeld;
  private NodeId draining;
  private Optional<NodeId> leaderOfShop = Optional.of(N1);

  private static Replica replica(
      long group,
      boolean hasJoined,
      Duration behind,
      Duration slow,
      List<NodeId> diverged,
      long bytes) {
    return new Replica(
        group,
        1,
        Optional.of(N1),
        0,
        Configuration.of(ALL),
        hasJoined,
        7,
        behind,
        slow,
        diverged,
        bytes,
        new Quota(100_000_000));
  }

  private Contact contact(NodeId member) {
    return contacts.getOrDefault(member, Contact.ANSWERS);
  }

  private GroupView group(long number, Optional<String> keyspace) {
    SortedMap<NodeId, Replica> replicas = new TreeMap<>();
    ALL.stream()
        .filter(id -> contact(id) == Contact.ANSWERS)
        .forEach(id ->
            replicas.put(
                id,
                number == SHOP && id.equals(N2)
                    ? shopAtN2
                    : replica(number, true, Duration.ZERO, Duration.ZERO, List.of(), 0)));
    return new GroupView(
        keyspace
            .map(name -> TestViews.tenant(name, number, Placement.of(3, ALL)))
            .orElseGet(() -> Catalogue.INITIAL.ofGroup(number).orElseThrow()),
        Configuration.of(ALL),
        number == SHOP ? leaderOfShop : Optional.of(N1),
        ALL,
        number == SHOP && isShopHeld,
        1,
        replicas,
        TestViews.byId(members()));
  }

  private List<MemberFacts> members() {
    MemberHealth ofN2 =
        new MemberHealth(
            List.of(shopAtN2), conditionsOfN2, certificatesOfN2, MemberHealth.RepairWait.NONE);
    return ALL.stream()
        .map(id ->
            TestViews.reporting(
                TestViews.member(id, zones.getOrDefault(id, ""), contact(id), id.equals(draining)),
                id.equals(N2) ? ofN2 : MemberHealth.NONE))
        .toList();
  }

  private ClusterView view() {
    List<GroupView> groups =
        List.of(
            group(1, Optional.empty()),
            group(3, Optional.empty()),
            group(SHOP, Optional.of("shop")),
            group(OTHER, Optional.of("other")));
    if (!alarms.isEmpty()) {
      groups = Stream.concat(groups.stream(), Stream.of(group(2, Optional.empty()))).toList();
    }
    return new ClusterView(
        N1,
        NOW,
        members(),
        groups,
        new AlarmList(alarms),
        archives,
        revisions,
        PlacementSettings.DEFAULT,
        0);
  }

  private static List<String> lines(List<Finding> findings) {
    return findings.stream()
        .map(each ->
            "%s %s: %s; %s".formatted(each.kind(), each.name(), each.sentence(), each.nextStep()))
        .toList();
  }

  private List<String> findings() {
    return lines(Diagnosis.of(view()));
  }

  private List<String> obstaclesToStopN3(String... excluded) {
    ClusterView view = view();
    return lines(
        new StopCheck(view, view.members().getLast())
            .findings(List.of(excluded)).stream().filter(Finding::isProblem).toList());
  }

  @Test
  void a_healthy_cluster_has_no_findings() {
    assertThat(findings()).isEmpty();
    assertThat(obstaclesToStopN3()).isEmpty();
  }

  private void report(Duration age, String... behind) {
    var entry =
        new ArchiveList.Entry(
            "s3://b", NOW.minus(age), Duration.ofMinutes(1), List.of(behind), Bytes.EMPTY);
    archives = new ArchiveList(new TreeMap<>(Map.of(entry.location(), entry)), List.of());
  }

  @Test
  void the_failure_of_an_archiver_is_a_finding_at_once() {
    byte[] coverage = ArchiveCoverage.newBuilder().setProblem("no\nspace").build().toByteArray();
    var entry =
        new ArchiveList.Entry(
            "s3://b", NOW, Duration.ofMinutes(1), List.of(), Bytes.wrap(coverage));
    archives = new ArchiveList(new TreeMap<>(Map.of(entry.location(), entry)), List.of());
    assertThat(findings()).singleElement().asString().contains("s3://b fails: no").hasLineCount(1);
  }

  @Test
  void nobody_is_told_to_forget_an_archive_that_gets_points() {
    reportPoint(
        ArchiveCoverage.newBuilder()
            .setTerms(ArchiveCoverage.Terms.getDefaultInstance())
            .setProblem("bases may lack keys"));
    assertThat(findings()).singleElement().asString().contains("lack").doesNotContain("forget");
  }

  @Test
  void points_of_release_0_6_are_a_problem_if_a_keyspace_may_be_above_revision_2_to_the_31() {
    reportPoint(ArchiveCoverage.newBuilder());
    revisions = UsedRevisions.NONE.reached("shop", 2_000_000_000L).reached("dropped", 1L << 32);
    assertThat(findings()).isEmpty();

    revisions = revisions.reached("shop", 2_100_000_000L); // the next report comes above 2^31
    assertThat(Diagnosis.of(view())).singleElement().matches(Finding::isProblem);
    assertThat(findings().getFirst())
        .contains("s3://b", "may lack keys of keyspace shop;", "upgrade the archiver", "forget");
    revisions = revisions.reached("other", 1L << 32);
    assertThat(findings()).singleElement().asString().contains("keyspace shop and 1 more");
    assertThat(obstaclesToStopN3()).isEmpty();

    reportPoint(ArchiveCoverage.newBuilder().setTerms(ArchiveCoverage.Terms.getDefaultInstance()));
    assertThat(findings()).isEmpty();
  }

  private void reportPoint(ArchiveCoverage.Builder coverage) {
    coverage.addSpansBuilder().setKeyspace("shop");
    Bytes encoded = Bytes.wrap(coverage.build().toByteArray());
    var entry = new ArchiveList.Entry("s3://b", NOW, Duration.ofMinutes(1), List.of(), encoded);
    archives = new ArchiveList(new TreeMap<>(Map.of(entry.location(), entry)), List.of());
  }

  @Test
  void a_leader_without_a_majority_is_not_asked_for_a_removal_or_a_restore() {
    contacts.put(N2, Contact.SILENT);
    contacts.put(N3, Contact.SILENT);
    assertThat(findings())
        .filteredOn(line -> line.startsWith("UNDER_REPLICATED"))
        .hasSize(3)
        .allMatch(line -> line.endsWith("has 1 of 3 voters; start n2, n3, or check the network"));
  }

  @Test
  void an_archive_is_behind_as_a_whole_or_for_some_keyspaces() {
    report(Duration.ofMinutes(1));
    assertThat(findings()).isEmpty();
    report(Duration.ofSeconds(5), "shop", "dropped");
    assertThat(findings())
        .singleElement()
        .asString()
        .startsWith("ARCHIVE_BEHIND shop: keyspace shop is missing");
    assertThat(obstaclesToStopN3()).isEmpty();
    report(Duration.ofSeconds(5), "*");
    assertThat(findings()).singleElement().asString().contains("no recent point with all");
    report(Duration.ofHours(3), "shop");
    assertThat(findings())
        .singleElement()
        .asString()
        .contains("s3://b has got no restore point for 3h", "archive forget");
  }

  @Test
  void a_cause_comes_before_its_effects() {
    contacts.put(N3, Contact.SILENT);
    assertThat(findings())
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .startsWith("MEMBER_DOWN n3: member n3 does not answer n1; start it"),
            next ->
                assertThat(next)
                    .startsWith("UNDER_REPLICATED : the cluster state has 2 of 3 voters; start n3"),
            next ->
                assertThat(next)
                    .isEqualTo(
                        "UNDER_REPLICATED shop: keyspace shop has 2 of 3 voters; start n3, or add members"),
            last -> assertThat(last).startsWith("UNDER_REPLICATED other"));
  }

  @Test
  void a_removal_that_waits_names_the_members_that_could_end_it() {
    contacts.put(N2, Contact.SILENT);
    contacts.put(N3, Contact.SILENT);
    draining = N3;
    assertThat(findings())
        .anyMatch(line ->
            line.startsWith("MEMBER_DOWN n3") && line.endsWith("start, rejoin or remove n2"));
  }

  @Test
  void a_short_election_among_members_that_answer_is_no_finding() {
    leaderOfShop = Optional.empty();
    assertThat(findings()).isEmpty();
    shopAtN2 = replica(SHOP, true, Duration.ofSeconds(2), Duration.ZERO, List.of(), 0);
    assertThat(findings()).singleElement().asString().startsWith("NO_LEADER shop");
  }

  @Test
  void a_replica_that_lags_is_slow_or_differs_is_named() {
    shopAtN2 = replica(SHOP, true, Duration.ofSeconds(12), Duration.ofMillis(130), List.of(N3), 0);
    assertThat(findings())
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .startsWith("DIVERGED shop: keyspace shop has another state on n3"),
            next ->
                assertThat(next)
                    .startsWith("LAGGING shop: keyspace shop is behind on n2 (7 entries for 12s)"),
            last -> assertThat(last).startsWith("SLOW shop").contains("n2 (130ms)"));
  }

  @Test
  void a_keyspace_near_its_quota_is_a_notice() {
    shopAtN2 = replica(SHOP, true, Duration.ZERO, Duration.ZERO, List.of(), 79_000_000);
    assertThat(findings()).isEmpty();
    shopAtN2 = replica(SHOP, true, Duration.ZERO, Duration.ZERO, List.of(), 81_000_000);
    assertThat(findings())
        .singleElement()
        .asString()
        .startsWith("NEAR_QUOTA shop: keyspace shop takes 81%");
    assertThat(Diagnosis.of(view())).noneMatch(Finding::isProblem);
  }

  @ParameterizedTest
  @CsvSource({
    "365, 31, ''",
    "365, 29, CERTIFICATE_EXPIRING",
    "90, 23, ''",
    "90, 22, CERTIFICATE_EXPIRING",
    "90, -1, CERTIFICATE_EXPIRED"
  })
  void a_certificate_is_reported_before_it_expires(int validDays, int daysLeft, String kind) {
    Instant end = NOW.plus(Duration.ofDays(daysLeft));
    certificatesOfN2.add(
        new Certificate("the certificate CN=n2", end.minus(Duration.ofDays(validDays)), end));
    assertThat(
            Diagnosis.of(view()).stream()
                .map(each -> each.kind().name())
                .collect(Collectors.joining()))
        .isEqualTo(kind);
  }

  @Test
  void a_zone_with_half_of_the_voters_is_a_risk_unless_it_is_the_only_one() {
    ALL.forEach(id -> zones.put(id, "a"));
    assertThat(findings()).isEmpty();
    zones.put(N3, "b");
    assertThat(findings())
        .hasSize(3)
        .contains(
            "ZONE_RISK shop: the loss of zone a would stop keyspace shop; add a member in a third zone");
    zones.put(N2, "c");
    assertThat(findings()).isEmpty();
  }

  @Test
  void a_held_move_and_an_alarm_each_have_a_way_out() {
    isShopHeld = true;
    alarms.add(new AlarmList.Alarm(2, AlarmList.Type.CORRUPT));
    assertThat(findings())
        .satisfiesExactly(
            first -> assertThat(first).contains("alarm CORRUPT of member n2", "alarm disarm"),
            last -> assertThat(last).contains("'quorate keyspace update --force shop'"));
  }

  @Test
  void a_member_of_an_earlier_release_is_unknown_and_no_problem() {
    contacts.put(N2, Contact.ANSWERS_BRIEFLY);
    assertThat(Diagnosis.of(view())).extracting(Finding::kind).containsExactly(Kind.UNCHECKED);
    assertThat(obstaclesToStopN3()).isEmpty();
    contacts.put(N2, Contact.CANNOT_BE_ASKED);
    assertThat(Diagnosis.of(view())).extracting(Finding::kind).containsExactly(Kind.UNCHECKED);
    assertThat(obstaclesToStopN3()).as("it may be down").hasSize(3);
  }

  @Test
  void a_tenant_learns_nothing_about_other_keyspaces_or_the_figures_of_a_member() {
    conditionsOfN2.add(
        Condition.of(Kind.QUOTA_REACHED, OTHER, "keyspace other is full; delete keys"));
    conditionsOfN2.add(
        Condition.of(
            Kind.LOST_VALUES, SHOP, "keyspace shop has lost the keys a; b; write them again"));
    conditionsOfN2.add(
        Condition.of(Kind.DISK_FULL, Finding.NO_GROUP, "the disk with /data is full; free space"));
    certificatesOfN2.add(new Certificate("the certificate", Instant.EPOCH, Instant.EPOCH));
    ClusterView view = view();
    assertThat(lines(Diagnosis.ofTenant(view, Optional.of(view.groups().get(2)))))
        .containsExactly(
            "LOST_VALUES shop: keyspace shop has lost the keys a; b (reported by n2); write them again",
            "DISK_FULL n2: member n2 lacks a disk that takes writes; tell the cluster's operator");
  }

  @Test
  void a_voter_that_has_not_caught_up_or_cannot_write_does_not_let_another_one_stop() {
    shopAtN2 = replica(SHOP, false, Duration.ZERO, Duration.ZERO, List.of(), 0);
    assertThat(obstaclesToStopN3())
        .containsExactly(
            "NO_MAJORITY shop: without n3, keyspace shop would have 1 of 3 voters; wait for n2 to start and catch up");
    assertThat(obstaclesToStopN3("shop")).isEmpty();
    conditionsOfN2.add(
        Condition.of(Kind.DISK_FULL, Finding.NO_GROUP, "the disk is full; free space"));
    assertThat(obstaclesToStopN3("shop")).hasSize(2);
  }

  @Test
  void the_health_of_a_member_survives_its_encoding() throws IOException {
    MemberHealth health =
        new MemberHealth(
            List.of(
                replica(SHOP, true, Duration.ofSeconds(2), Duration.ofMillis(3), List.of(N3), 4)),
            List.of(Condition.of(Kind.HELD, SHOP, "a sentence; a remedy")),
            List.of(new Certificate("a certificate", Instant.EPOCH, NOW)),
            MemberHealth.RepairWait.RESTARTED);
    assertThat(MemberHealth.decode(health.encode())).isEqualTo(health);
  }

  @Test
  void a_member_behind_a_broken_link_is_not_reported_as_down() {
    contacts.put(N3, Contact.SILENT);
    ClusterView cut =
        view()
            .withFacts(each ->
                each.id().equals(N1)
                    ? each.withFitness(Fitness.IMPAIRED, false, Set.of(N3))
                    : each);
    assertThat(lines(Diagnosis.of(cut)))
        .singleElement()
        .asString()
        .startsWith("LINK_DOWN n3: member n3 answers another member, but not n1");
  }

  @Test
  void a_stalled_member_uses_up_the_fault_tolerance() {
    ClusterView stalled =
        view()
            .withFacts(each ->
                each.id().equals(N2) ? each.withFitness(Fitness.STALLED, false, Set.of()) : each);
    assertThat(view().clusterState().spareVoters()).isOne();
    assertThat(stalled.clusterState().spareVoters()).isZero();
  }

  @Test
  void a_full_disk_uses_up_the_fault_tolerance() {
    conditionsOfN2.add(
        Condition.of(Kind.DISK_FULL, Finding.NO_GROUP, "the disk is full; free space"));
    assertThat(view().clusterState().spareVoters()).isZero();
  }
}
