package io.quorate.zookeeper.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The commands of four letters that monitoring programs send in place of a handshake.
public enum StatusCommand {
  CONF,
  CONS,
  CRST,
  DIRS,
  DUMP,
  ENVI,
  GTMK,
  HASH,
  ISRO,
  MNTR,
  RUOK,
  SRST,
  SRVR,
  STAT,
  STMK,
  WCHC,
  WCHP,
  WCHS;

  /// The command whose letters are the bytes of this number.
  static Optional<StatusCommand> of(int letters) {
    return Arrays.stream(values()).filter(each -> each.letters() == letters).findFirst();
  }

  private int letters() {
    return ByteBuffer.wrap(word().getBytes(StandardCharsets.US_ASCII)).getInt();
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
