/// The verdicts on a cluster's health. The pure [Diagnosis] maps a view to findings. Commands, the
/// console and the metrics show these, and have no rules of their own. [Readiness] says whether
/// this server does its part.
@org.jspecify.annotations.NullMarked
package io.quorate.server.members.health;
