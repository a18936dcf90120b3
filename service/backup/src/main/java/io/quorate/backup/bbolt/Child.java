package io.quorate.backup.bbolt;

import io.quorate.bytes.Bytes;

/// An element of a branch.
///
/// @param firstKey the first key in the child
record Child(Bytes firstKey, long page) {}
