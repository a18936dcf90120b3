package io.quorate.protocol.commit;

/// A participant's vote. After a Yes the participant can commit and abort, even after a crash, and
/// waits for the outcome. After a No it has aborted.
public enum Vote {
  YES,
  NO;

  @Override
  public String toString() {
    return this == YES ? "yes" : "no";
  }
}
