package io.quorate.jta.commit;

/// A prepared branch, as the decision names it.
///
/// @param resource the name of its database
/// @param evidence with this the database can tell later how the branch has ended; see
///   [Resource#state]
public record PreparedBranch(String resource, BranchId id, String evidence) {}
