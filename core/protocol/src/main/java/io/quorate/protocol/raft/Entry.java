package io.quorate.protocol.raft;

import io.quorate.protocol.Content;

/// An entry of the log, with the term of the leader that appended it.
public record Entry(long term, long index, Content content) {
  public EntryId id() {
    return new EntryId(term, index);
  }

  @Override
  public String toString() {
    return term + "/" + index + " " + content;
  }
}
