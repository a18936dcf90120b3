package io.quorate.histories;

/// A keyword of EDN, such as `:read`.
public record Keyword(String name) {
  @Override
  public String toString() {
    return ":" + name;
  }
}
