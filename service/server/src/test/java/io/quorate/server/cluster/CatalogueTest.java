package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceAnswer.Changed;
import io.quorate.server.cluster.KeyspaceAnswer.Refusal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applies commands that change the keyspaces.
class CatalogueTest {
  private static final Configuration FOUNDERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(-2)));
  private static final Quota QUOTA = new Quota(7_000_000_000L);
  private static final int MANY = 100;

  private final ClusterState state = new ClusterState();
  private long index;

  @Test
  void each_keyspace_has_its_own_group() {
    assertThat(create("b", MANY)).isEqualTo(new Changed(entry("b", 1000)));
    assertThat(create("a", MANY)).isEqualTo(new Changed(entry("a", 1001)));
    assertThat(state.catalogue().furtherEntries())
        .extracting(KeyspaceEntry::name)
        .containsExactly("a", "b");
  }

  @Test
  void a_name_can_be_reused_after_its_keyspace_was_dropped() {
    create("a", MANY);
    assertThat(create("a", MANY)).isEqualTo(Refusal.EXISTS);
    assertThat(drop("a")).isEqualTo(new Changed(entry("a", 1000)));
    assertThat(drop("a")).isEqualTo(Refusal.NOT_FOUND);
    assertThat(state.catalogue().furtherEntries()).isEmpty();
  }

  @Test
  void a_name_that_was_found_before_a_change_gives_the_present_keyspace() {
    assertThat(state.catalogue().named("a")).isNull();
    create("a", MANY);
    Catalogue first = state.catalogue();
    assertThat(first.named("a")).isEqualTo(entry("a", 1000));
    drop("a");
    assertThat(state.catalogue().named("a")).isNull();
    create("a", MANY);
    assertThat(state.catalogue().named("a")).isEqualTo(entry("a", 1001));
    assertThat(first.named("a")).isEqualTo(entry("a", 1000));
  }

  @Test
  void a_drop_with_a_group_does_not_drop_a_new_keyspace_with_the_same_name() {
    create("a", MANY);
    drop("a");
    create("a", MANY);
    assertThat(drop("a", OptionalLong.of(1000))).isEqualTo(Refusal.NOT_FOUND);
    assertThat(drop("a", OptionalLong.of(1001))).isEqualTo(new Changed(entry("a", 1001)));
  }

  @Test
  void group_numbers_are_never_reused() throws IOException {
    create("a", MANY);
    drop("a");
    ClusterState restored = restored();
    assertThat(restored.apply(++index, creation("a", 1).encode()))
        .isEqualTo(new Changed(entry("a", 1001)));
  }

  @Test
  void groups_of_dropped_keyspaces_are_recognized() {
    create("a", MANY);
    create("b", MANY);
    drop("a");
    assertThat(state.catalogue().hasDropped(1000)).isTrue();
    assertThat(state.catalogue().hasDropped(1001)).as("is there").isFalse();
    assertThat(state.catalogue().hasDropped(1002)).as("may be made yet").isFalse();
    assertThat(state.catalogue().hasDropped(2)).as("the default keyspace").isFalse();
  }

  @Test
  void the_number_of_keyspaces_is_limited_by_the_command() {
    create("a", 1);
    assertThat(create("b", 1)).isEqualTo(Refusal.TOO_MANY);
    assertThat(create("b", 2)).isInstanceOf(Changed.class);
  }

  /// A group with only removed members would never have a leader.
  @Test
  void a_keyspace_with_a_removed_founder_is_refused() {
    Member one = Member.added(1, List.of("http://a:1"), false);
    Member two = Member.added(-2, List.of("http://b:1"), false);
    state.apply(++index, new MemberCommand.FoundCluster(List.of(one, two)).encode());
    assertThat(state.apply(++index, creation("a", true).encode())).isInstanceOf(Changed.class);
    state.apply(++index, new MemberCommand.Remove(index, -2, false).encode());
    assertThat(state.apply(++index, creation("b", true).encode()))
        .isEqualTo(Refusal.FOUNDERS_CHANGED);
    assertThat(state.apply(++index, creation("b", false).encode()))
        .as("as releases decide that do not check it")
        .isInstanceOf(Changed.class);
  }

  /// Releases that do not support checked commands ignore the additional bytes at the end.
  @Test
  void earlier_releases_can_decode_checked_commands() {
    Bytes unchecked = creation("a", false).encode();
    Bytes checked = creation("a", true).encode();
    assertThat(checked.length()).isEqualTo(unchecked.length() + 1);
    assertThat(Arrays.copyOf(checked.toArray(), unchecked.length())).isEqualTo(unchecked.toArray());
    Bytes byName = new KeyspaceCommand.Drop("a", OptionalLong.empty()).encode();
    Bytes byGroup = new KeyspaceCommand.Drop("a", OptionalLong.of(1000)).encode();
    assertThat(Arrays.copyOf(byGroup.toArray(), byName.length())).isEqualTo(byName.toArray());
  }

  private static KeyspaceCommand creation(String name, boolean checked) {
    return new KeyspaceCommand.Create(name, FOUNDERS, EngineName.RAFT, QUOTA, MANY, checked);
  }

  /// Clients, and servers of the former cluster, may know these numbers.
  @Test
  void keyspaces_of_a_restored_cluster_have_other_groups_than_before() {
    KeyspaceCommand first = creation("a", MANY);
    long before = groupOf(first, Catalogue.INITIAL);
    long restored = groupOf(first, Catalogue.ofRestored(0, 0));
    assertThat(restored).isGreaterThanOrEqualTo(before + 1000);
    assertThat(groupOf(first, Catalogue.ofRestored(0, 1)))
        .as("from another backup")
        .isGreaterThanOrEqualTo(restored + 1000);
    assertThat(groupOf(first, Catalogue.ofRestored(1, 0)))
        .as("from the same backup")
        .isGreaterThanOrEqualTo(restored + 1000);
    assertThat(Catalogue.ofRestored(0, 0).hasDropped(before)).isTrue();
  }

  @Test
  void a_snapshot_contains_the_whole_catalogue() throws IOException {
    create("a", MANY);
    create("b", MANY);
    assertThat(restored().catalogue()).isEqualTo(state.catalogue());
  }

  @Test
  void resumptions_are_counted_and_stored() throws IOException {
    create("a", MANY);
    long group = state.catalogue().lastGroup();
    for (boolean isSuspended : List.of(false, true, true, false, false, true, false)) {
      var change = UpdateKeyspaceRequest.newBuilder().setSuspended(isSuspended).build();
      state.apply(++index, new KeyspaceCommand.Update(group, new TaggedSettings(change)).encode());
    }

    assertThat(restored().catalogue().ofGroup(group).map(KeyspaceEntry::resumptions)).hasValue(2L);
  }

  @Test
  void engine_and_quota_of_a_keyspace_are_stored() throws IOException {
    for (EngineName engine : EngineName.values()) {
      for (Quota quota : List.of(QUOTA, Quota.DEFAULT, Quota.NONE)) {
        String name = engine.word() + "." + index;
        state.apply(
            ++index,
            new KeyspaceCommand.Create(name, FOUNDERS, engine, quota, MANY, false).encode());
        for (ClusterState each : List.of(state, restored())) {
          KeyspaceEntry made = Objects.requireNonNull(each.catalogue().byName().get(name));
          assertThat(made.engine()).isEqualTo(engine);
          assertThat(made.quota()).isEqualTo(quota);
        }
      }
    }
  }

  @Test
  void the_same_instance_is_returned_until_the_catalogue_changes() {
    create("a", MANY);
    Catalogue before = state.catalogue();
    create("a", MANY);
    state.apply(++index, new MemberCommand.Publish(7, "n", List.of()).encode());
    assertThat(state.catalogue()).isSameAs(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "A", "a b", "-a", "a-", ".", "ä", "a\n"})
  void invalid_names_are_rejected(String text) {
    assertThat(KeyspaceEntry.isName(text)).isFalse();
    assertThat(KeyspaceEntry.isName("a".repeat(65))).isFalse();
    assertThat(KeyspaceEntry.isName("a".repeat(64))).isTrue();
    assertThat(KeyspaceEntry.isName("a.b_c-9")).isTrue();
  }

  /// Servers compare their fingerprints, and stop if they differ.
  @Test
  void the_fingerprint_is_the_same_in_every_process() {
    ClusterAnswer answer = create("a", MANY);
    assertThat(state.fingerprint(answer)).isEqualTo(4_232_534_785L);
  }

  private static KeyspaceEntry entry(String name, long group) {
    return new KeyspaceEntry(name, group, FOUNDERS, EngineName.RAFT, QUOTA);
  }

  private static KeyspaceCommand creation(String name, int keyspacesMax) {
    return new KeyspaceCommand.Create(name, FOUNDERS, EngineName.RAFT, QUOTA, keyspacesMax, false);
  }

  private ClusterAnswer create(String name, int keyspacesMax) {
    return state.apply(++index, creation(name, keyspacesMax).encode());
  }

  private ClusterAnswer drop(String name) {
    return drop(name, OptionalLong.empty());
  }

  private ClusterAnswer drop(String name, OptionalLong group) {
    return state.apply(++index, new KeyspaceCommand.Drop(name, group).encode());
  }

  private ClusterState restored() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    state.view().writeTo(bytes);
    ClusterState restored = new ClusterState();
    restored.load(new ByteArrayInputStream(bytes.toByteArray())).run();
    return restored;
  }

  private static long groupOf(KeyspaceCommand create, Catalogue catalogue) {
    return ((KeyspaceAnswer.Changed) catalogue.answer(create, List.of())).entry().group();
  }
}
