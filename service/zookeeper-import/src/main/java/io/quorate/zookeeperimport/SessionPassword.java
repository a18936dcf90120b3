package io.quorate.zookeeperimport;

import io.quorate.bytes.Bytes;
import java.util.Random;

/// ZooKeeper does not store the password of a session, but derives it from the id.
final class SessionPassword {
  private static final long SEED = 0xB3415C00L;
  private static final int BYTES = 16;

  private SessionPassword() {}

  static Bytes of(long session) {
    byte[] password = new byte[BYTES];
    new Random(session ^ SEED).nextBytes(password);
    return Bytes.wrap(password);
  }
}
