/// Transactions that read, write and append to keys, and the isolation levels that allow them.
///
/// A [io.quorate.checker.transaction.TransactionHistory] contains what clients observed. The model
/// [io.quorate.checker.transaction.Transactional] decides whether a level allows it.
package io.quorate.checker.transaction;
