package io.quorate.protocol.zab;

import io.quorate.protocol.scenario.Protocol;

/// Zab as a scenario's protocol.
public final class ZabProtocol {
  public static final Protocol INSTANCE = ZabDisk::prepared;

  private ZabProtocol() {}
}
