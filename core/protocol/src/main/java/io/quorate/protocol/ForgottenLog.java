package io.quorate.protocol;

/// What a node keeps of a log that it has [given up][Engine#forget]. With it, the node can join the
/// group again under the same id.
///
/// Members that have missed its removal may still count it as a voter. So it supports no candidate,
/// itself included, that lacks what it has forgotten. Leaders may still count its acknowledgements,
/// and its messages may still be in flight. So it takes part only in later epochs.
///
/// @param nextEpoch above every term or round in which the node has sent a message
/// @param lastTerm with Raft, the term of the entry at `lastIndex`; Multi-Paxos ignores it
/// @param lastIndex with Raft, a candidate's log must be as up-to-date as one that ends here; with
///   Multi-Paxos, a candidate must know that this slot is chosen
public record ForgottenLog(long nextEpoch, long lastTerm, long lastIndex) {
  /// The node has forgotten nothing.
  public static final ForgottenLog NONE = new ForgottenLog(0, 0, 0);
}
