/// What a member knows about the others. [HealthChecks] polls them, and joins their answers with
/// the cluster state into a [ClusterView]: the [MemberFacts] of each member, and a [GroupView] of
/// each group, which says what [Standing] a voter has.
@org.jspecify.annotations.NullMarked
package io.quorate.server.members.facts;
