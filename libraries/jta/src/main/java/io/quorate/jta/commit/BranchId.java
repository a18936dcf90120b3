package io.quorate.jta.commit;

/// The id of a branch: the part of a transaction that one database executes.
///
/// @param qualifier distinguishes the branches of a transaction; at most 64 characters. The
///   database chooses it
public record BranchId(TransactionId transaction, String qualifier) {
  @Override
  public String toString() {
    return transaction + "/" + qualifier;
  }
}
