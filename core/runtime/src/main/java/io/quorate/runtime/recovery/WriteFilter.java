package io.quorate.runtime.recovery;

import io.quorate.bytes.Bytes;

/// Tells the writes of clients from the commands that members submit by themselves, such as the
/// expiry of a lease. Only writes make one copy of a group better than another.
@FunctionalInterface
public interface WriteFilter {
  WriteFilter ALL_COMMANDS = (_, _) -> true;

  boolean isWrite(long group, Bytes command);
}
