package io.quorate.runtime.register;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// Limits the memory of a group of registers. All nodes should have the same limits: an acceptor
/// rejects new registers when its table is full, but does not check the sizes that another node
/// allows.
///
/// @param registersMax how many registers a node keeps. They are never removed, not even one that
///   was only read
/// @param nameBytesMax the longest name, in bytes
/// @param valueBytesMax the longest value, in bytes
@API(status = STABLE)
public record RegisterLimits(int registersMax, int nameBytesMax, int valueBytesMax) {
  public static final RegisterLimits DEFAULT = new RegisterLimits(4096, 256, 4096);

  public RegisterLimits {
    if (registersMax < 1 || nameBytesMax < 1 || valueBytesMax < 1) {
      throw new IllegalArgumentException(
          "limits must be positive: %d registers, names of %d bytes, values of %d"
              .formatted(registersMax, nameBytesMax, valueBytesMax));
    }
  }
}
