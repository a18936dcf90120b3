package io.quorate.wal;

/// A record that may have been acknowledged is missing or altered. Nothing was changed on the disk.
public final class DamagedLogException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;
  private final String damage;

  /// @param what is wrong, as a part of a sentence
  public DamagedLogException(String file, long offset, String what) {
    super(
        "%s is damaged at byte %d: %s. Nothing was changed. This node cannot take part with this log:"
                .formatted(file, offset, what)
            + " restore its directory from an exact copy made after the node last stopped. If its"
            + " cluster has other members, you can also move the directory away and add the node again"
            + " as a new member.");
    this.file = file;
    this.offset = offset;
    this.damage = "%s is damaged at byte %d: %s".formatted(file, offset, what);
  }

  /// The path of the damaged file.
  public String file() {
    return file;
  }

  /// Where in the file, in bytes.
  public long offset() {
    return offset;
  }

  /// What is wrong, without advice.
  public String damage() {
    return damage;
  }
}
