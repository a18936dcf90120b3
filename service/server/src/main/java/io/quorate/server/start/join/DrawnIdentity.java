package io.quorate.server.start.join;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What an [Applicant] keeps on its disk.
///
/// @param id drawn at random for this disk
/// @param founders their ids by name, once this server has decided to found a cluster with them
/// @param isUsed whether a log has had this id. If the log is gone, so are its votes, and the
///   server needs another id
public record DrawnIdentity(long id, SortedMap<String, Long> founders, boolean isUsed) {
  public DrawnIdentity {
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
  }

  /// Keeps an identity across crashes.
  public interface Store {
    Optional<DrawnIdentity> read();

    /// Returns when the identity is durable.
    void write(DrawnIdentity identity);
  }

  public DrawnIdentity used() {
    return new DrawnIdentity(id, founders, true);
  }

  static void writeFounders(SortedMap<String, Long> founders, Encoder out) {
    out.u16(founders.size());
    founders.forEach((name, id) -> out.text(name).u64(id));
  }

  static SortedMap<String, Long> readFounders(Decoder<IOException> in) throws IOException {
    SortedMap<String, Long> founders = new TreeMap<>();
    for (int count = in.u16(); count > 0; count--) {
      founders.put(in.text(), in.u64());
    }
    return founders;
  }
}
