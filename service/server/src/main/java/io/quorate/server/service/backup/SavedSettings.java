package io.quorate.server.service.backup;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.TaggedSettings;
import io.quorate.server.cluster.UntaggedSettings;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings in the backup of a cluster that etcd's format has no place for. They name no
/// members, since a restored cluster has others. Earlier releases can read them unless a keyspace
/// needs tags.
///
/// @param keyspaces those with settings, by name. The file has the quotas of further keyspaces
///   elsewhere
public record SavedSettings(
    PlacementSettings placement, SortedMap<String, TaggedSettings> keyspaces) {
  private static final int UNTAGGED = 1;
  private static final int TAGGED = 2;

  public static final SavedSettings NONE =
      new SavedSettings(PlacementSettings.DEFAULT, Collections.emptySortedMap());

  static SavedSettings of(PlacementSettings placement, List<KeyspaceEntry> entries) {
    SortedMap<String, TaggedSettings> keyspaces = new TreeMap<>();
    for (KeyspaceEntry entry : entries) {
      keyspaces.put(
          entry.name(),
          entry.isDefault() ? entry.allSettings() : entry.allSettings().withoutQuota());
    }
    keyspaces.values().removeIf(TaggedSettings.NONE.withReplicas(0)::equals);
    return new SavedSettings(placement.withoutMembers(), keyspaces);
  }

  public TaggedSettings ofKeyspace(String name) {
    return keyspaces.getOrDefault(name, TaggedSettings.NONE);
  }

  /// Empty for a cluster that uses none of the settings.
  public Bytes encode() {
    if (equals(NONE)) {
      return Bytes.EMPTY;
    }
    boolean isTagged =
        keyspaces.keySet().stream()
            .anyMatch(name ->
                KeyspaceEntry.needsTags(name, KeyspaceEntry.Kind.ofNew(name), ofKeyspace(name)));
    Encoder out = new Encoder().u8(isTagged ? TAGGED : UNTAGGED);
    placement.writeTo(out);
    keyspaces.forEach((name, saved) -> {
      if (isTagged) {
        saved.writeTo(out.text(name));
      } else {
        UntaggedSettings.writeLimits(saved, out.text(name).u32(saved.replicas().orElse(0)));
      }
    });
    return out.toBytes();
  }

  public static SavedSettings decode(Bytes encoded) throws IOException {
    if (encoded.isEmpty()) {
      return NONE;
    }
    Decoder<IOException> in = Decoder.of(encoded, IOException::new);
    int version = in.u8();
    if (version != UNTAGGED && version != TAGGED) {
      throw new IOException(
          "the backup has settings of a later release; restore it with that release");
    }
    PlacementSettings placement = PlacementSettings.read(in);
    SortedMap<String, TaggedSettings> keyspaces = new TreeMap<>();
    while (!in.atEnd()) {
      keyspaces.put(
          in.text(),
          version == TAGGED
              ? TaggedSettings.read(in)
              : TaggedSettings.NONE.withReplicas(in.u32()).after(UntaggedSettings.readLimits(in)));
    }
    return new SavedSettings(placement, keyspaces);
  }
}
