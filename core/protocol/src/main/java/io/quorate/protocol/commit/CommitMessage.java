package io.quorate.protocol.commit;

/// A message between the processes of a transaction. The host adds the transaction's id.
public interface CommitMessage {}
