package io.quorate.server.backup;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.KeyspaceLimits;
import io.quorate.server.cluster.PlacementSettings;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings in the backup of a cluster that etcd's format has no place for. They name no
/// members, since a restored cluster has others.
///
/// @param keyspaces those with limits or a number of replicas, by name

record SavedSettings(PlacementSettings placement, SortedMap<String, OfKeyspace> keyspaces) {
  private static final int VERSION = 1;

  static final SavedSettings NONE =
      new SavedSettings(PlacementSettings.DEFAULT, Collections.emptySortedMap());

  /// @param replicas 0 for one on every member
  record OfKeyspace(int replicas, KeyspaceLimits limits) {
    static final OfKeyspace PLAIN = new OfKeyspace(0, KeyspaceLimits.NONE);
  }

  static SavedSettings of(PlacementSettings placement, List<KeyspaceEntry> entries) {
    SortedMap<String, OfKeyspace> keyspaces = new TreeMap<>();
    entries.forEach(entry ->
        keyspaces.put(entry.name(), new OfKeyspace(entry.placement().replicas(), entry.limits())));
    keyspaces.values().removeIf(OfKeyspace.PLAIN::equals);
    return new SavedSettings(placement.withoutMembers(), keyspaces);
  }

  OfKeyspace ofKeyspace(String name) {
    return keyspaces.getOrDefault(name, OfKeyspace.PLAIN);
  }

  /// Empty for a cluster that uses none of the settings.
  Bytes encode() {
    if (equals(NONE)) {
      return Bytes.EMPTY;
    }
    Encoder out = new Encoder().u8(VERSION);
    placement.writeTo(out);
    keyspaces.forEach((name, saved) -> saved.limits.writeTo(out.text(name).u32(saved.replicas)));
    return out.toBytes();
  }

  static SavedSettings decode(Bytes encoded) throws IOException {
    if (encoded.isEmpty()) {
      return NONE;
    }
    Decoder<IOException> in = Decoder.of(encoded, IOException::new);
    if (in.u8() != VERSION) {
      throw new IOException(
          "the backup has settings of a later release; restore it with that release");
    }
    PlacementSettings placement = PlacementSettings.read(in);
    SortedMap<String, OfKeyspace> keyspaces = new TreeMap<>();
    while (!in.atEnd()) {
      keyspaces.put(in.text(), new OfKeyspace(in.u32(), KeyspaceLimits.read(in)));
    }
    return new SavedSettings(placement, keyspaces);
  }
}
