package io.quorate.backup.bbolt;

/// A branch or leaf page.
///
/// @param name for messages
/// @param at where it begins in the file
/// @param end where it ends, with the pages in which it continues
/// @param count the number of its elements
record Page(String name, long at, long end, boolean isLeaf, int count) {
  long element(int index) {
    return at + Format.PAGE_HEAD_BYTES + (long) index * Format.ELEMENT_BYTES;
  }
}
