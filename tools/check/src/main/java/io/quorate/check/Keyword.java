package io.quorate.check;

/// A keyword of EDN, such as `:read`.
record Keyword(String name) {
  @Override
  public String toString() {
    return ":" + name;
  }
}
