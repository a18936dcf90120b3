package io.quorate.histories;

import java.util.List;

/// A name of a level has several meanings.
public final class AmbiguousNameException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final transient AmbiguousName name;

  AmbiguousNameException(AmbiguousName name) {
    super("'%s' has several meanings; use one of these:".formatted(name.word()));
    this.name = name;
  }

  /// A line for each.
  public List<String> meanings() {
    return name.lines();
  }
}
