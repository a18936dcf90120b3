/// Two-phase commit whose decision is an entry in a replicated log, written once
/// ([io.quorate.protocol.commit.decisionlog.DecisionLog]). This is the one to use.
///
/// The participants are those of two-phase commit. The coordinator does not force its decision into
/// its own log, but submits it to the replicated decision log, and the first decision there is the
/// outcome. So another coordinator can find out or settle the outcome without the first: it submits
/// an abort, and learns which decision came first. Participants are blocked only while the log's
/// group has no leader.
///
/// Safety depends on the decision log alone: no coordinator sends a commit before the log has
/// answered that it is the decision, and recovery aborts nothing before an abort, or a fence, is in
/// the log. Timeouts only start recovery.
package io.quorate.protocol.commit.decisionlog;
