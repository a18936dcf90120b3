package io.quorate.backup.bbolt;

/// Numbers of the file format that reading and writing have in common.
final class Format {
  // A page begins with its number (8 bytes), its type (2), how many elements it has (2), and in how
  // many further pages it continues (4).
  static final int PAGE_HEAD_BYTES = 16;
  static final int BRANCH = 1;
  static final int LEAF = 2;
  static final int META = 4;
  static final int FREE_LIST = 16;

  // An element of a branch is the place and length of its key (4 bytes each) and a page (8). One of
  // a leaf is its flags, its place, and the lengths of its key and value (4 each). Places count
  // from
  // the beginning of the element.
  static final int ELEMENT_BYTES = 16;
  static final int IS_BUCKET = 1;

  /// A bucket begins with its root page, 0 if its only page follows here, and a sequence number.
  static final int BUCKET_HEAD_BYTES = 16;

  static final int MAX_KEY_BYTES = 32_768;

  private Format() {}
}
