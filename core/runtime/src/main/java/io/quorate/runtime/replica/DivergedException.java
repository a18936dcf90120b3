package io.quorate.runtime.replica;

import io.quorate.runtime.Divergence;

/// This replica's state differs from that of a quorum of the voters, so it stops. Its answers may
/// have been wrong since then.
public final class DivergedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  DivergedException(String group, Divergence divergence) {
    super(
        "%s: %s. This replica is in the minority, so this node stops. Its log is intact. Run 'quorate repair' on its directory, or call LiveNode.repair if the node is embedded. That deletes the state, which the node then fetches from the others."
            .formatted(group, divergence));
  }
}
