package io.quorate.cli;

import java.io.PrintWriter;

/// Tells how far a command has come: on a terminal in one line that overwrites itself, elsewhere in
/// a new line each time.
public final class StatusLine {
  private final PrintWriter out;
  private final boolean isTerminal;

  /// The length of the text that the next one overwrites.
  private int length;

  /// For standard error. The launcher sets the property if that is a terminal.
  public StatusLine(PrintWriter out) {
    this(out, Boolean.getBoolean("quorate.terminal"));
  }

  public StatusLine(PrintWriter out, boolean isTerminal) {
    this.out = out;
    this.isTerminal = isTerminal;
  }

  public boolean isTerminal() {
    return isTerminal;
  }

  public void show(String text) {
    if (isTerminal) {
      out.print((length > 0 ? "\r" : "") + text + " ".repeat(Math.max(0, length - text.length())));
      length = text.length();
    } else {
      out.println(text);
    }
    out.flush();
  }

  /// Leaves the text where it is. The next one begins below.
  public void end() {
    if (length > 0) {
      out.println();
      length = 0;
    }
  }

  /// Removes the text from a terminal.
  public void clear() {
    if (length > 0) {
      out.print("\r" + " ".repeat(length) + "\r");
      out.flush();
      length = 0;
    }
  }
}
