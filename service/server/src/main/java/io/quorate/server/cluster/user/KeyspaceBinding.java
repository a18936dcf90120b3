package io.quorate.server.cluster.user;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.Optional;

/// The keyspace that a user is confined to. The binding names the group, so it never applies to a
/// later keyspace with the same name.
///
/// @param group 0 after the keyspace was dropped. The user then has no keyspace at all
public record KeyspaceBinding(String keyspace, long group) {
  public boolean isDropped() {
    return group == 0;
  }

  public KeyspaceBinding dropped() {
    return new KeyspaceBinding(keyspace, 0);
  }

  public static void write(Optional<KeyspaceBinding> binding, Encoder out) {
    out.flag(binding.isPresent());
    binding.ifPresent(present -> out.text(present.keyspace).u64(present.group));
  }

  public static <E extends Exception> Optional<KeyspaceBinding> read(Decoder<E> in) throws E {
    return in.flag() ? Optional.of(new KeyspaceBinding(in.text(), in.u64())) : Optional.empty();
  }
}
