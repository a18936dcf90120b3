/// What Raft and Multi-Paxos have in common, besides what they agree on.
///
/// - Roles: [io.quorate.protocol.leadership.FollowerRole] decides how long a node waits for its
///   leader, [io.quorate.protocol.leadership.PreVoteRole] and
///   [io.quorate.protocol.leadership.CampaignRole] what it does until there is one, and
///   [io.quorate.protocol.leadership.LeaderRole] checks the quorum, confirms reads, becomes
///   quiescent and transfers its leadership.
/// - [io.quorate.protocol.leadership.StepEffects] sends nothing before what it depends on is
///   durable.
/// - [io.quorate.protocol.leadership.ConfigurationHistory] holds the configurations of a log.
///
/// How a leader is elected, and how entries are replicated and committed, is in the packages of the
/// two protocols. Nothing here knows one of their messages.
package io.quorate.protocol.leadership;
