package io.quorate.store;

/// What a store has in its files, and what has happened to them since it was created or loaded.
///
/// @param files that have its values
/// @param copiedKeysRevision the revision up to which the keys are in files; 0 if none are
/// @param cleanedFiles how many were replaced because they were mostly obsolete
/// @param dividedFiles how many have ended early because the disk was full
public record StoreStatus(int files, long copiedKeysRevision, int cleanedFiles, int dividedFiles) {}
