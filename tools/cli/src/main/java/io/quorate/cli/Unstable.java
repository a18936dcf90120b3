package io.quorate.cli;

/// Marks the commands and options that serve only the development of Quorate, or its Helm chart. A
/// later release may change or remove them, so `surface/commands.txt` does not list them.
public final class Unstable {
  /// Begins the header of such a command, or the description of such an option.
  public static final String MARK = "Unstable: ";

  private Unstable() {}

  /// Whether a header or a description has the mark.
  public static boolean marks(String[] lines) {
    return lines.length > 0 && lines[0].startsWith(MARK);
  }
}
