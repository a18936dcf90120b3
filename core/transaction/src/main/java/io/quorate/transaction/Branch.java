package io.quorate.transaction;

import io.quorate.kv.TransactionPart;

/// A transaction's part in one keyspace, and the keyspace. XA calls this a transaction branch.
record Branch(Participant participant, TransactionPart part) {}
