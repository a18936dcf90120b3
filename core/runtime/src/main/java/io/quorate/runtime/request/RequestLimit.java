package io.quorate.runtime.request;

/// Bounds the requests that are open at a node, by number and by the bytes of their commands. So
/// whatever clients do, what waits for an outcome fits into memory.
///
/// A group that cannot go on, for example because it executes a long command, gets more and more
/// requests until the bound is reached. A quarter more is for groups that have little open, so that
/// the others are served meanwhile.
///
/// May be used by any thread.
final class RequestLimit {
  /// A group with less than this part of the bound has little open.
  static final int LITTLE = 16;

  private final OpenRequests ofNode = new OpenRequests();
  private final long countMax;
  private final long bytesMax;

  RequestLimit(int countMax, long bytesMax) {
    this.countMax = countMax;
    this.bytesMax = bytesMax;
  }

  /// Counts a request in, or returns false if it is beyond the bound.
  ///
  /// @param ofGroup what the same group has open
  boolean enter(int bytes, OpenRequests ofGroup) {
    long all = ofNode.enter(bytes);
    long own = ofGroup.enter(bytes);
    if (OpenRequests.isWithin(all, countMax, bytesMax)
        || (OpenRequests.isWithin(own, countMax / LITTLE, bytesMax / LITTLE)
            && OpenRequests.isWithin(all, countMax + countMax / 4, bytesMax + bytesMax / 4))) {
      return true;
    }
    leave(bytes, ofGroup);
    return false;
  }

  void leave(int bytes, OpenRequests ofGroup) {
    ofNode.leave(bytes);
    ofGroup.leave(bytes);
  }
}
