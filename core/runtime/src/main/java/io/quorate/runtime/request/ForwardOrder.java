package io.quorate.runtime.request;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.codec.PeerMessage.Forward;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/// Which forwarded commands may overtake others on a slow link: short ones, unless they may
/// continue what an earlier command has begun. For example, the end of a transaction must not
/// arrive before its beginning.
///
/// So the commands of one client stay in order. A command without a known client stays behind all
/// that cannot overtake.
final class ForwardOrder {
  /// By client, the last command that is sent in order and may not have arrived yet. Ascending.
  private final SequencedMap<Object, Long> inOrder = new LinkedHashMap<>();

  /// Decides about the next command.
  ///
  /// @param number greater than those before
  boolean mayOvertake(Object client, Bytes payload, long number) {
    boolean continues =
        client.equals(Commands.UNKNOWN_CLIENT) ? !inOrder.isEmpty() : inOrder.containsKey(client);
    if (Forward.isShort(payload) && !continues) {
      return true;
    }
    inOrder.putLast(client, number);
    return false;
  }

  /// A command that was sent in order has arrived, and so have those before it.
  void arrived(long number) {
    for (Map.Entry<Object, Long> first = inOrder.firstEntry();
        first != null && first.getValue() <= number;
        first = inOrder.firstEntry()) {
      var _ = inOrder.pollFirstEntry();
    }
  }

  /// The next commands go to another leader, which takes none of those before.
  void clear() {
    inOrder.clear();
  }
}
