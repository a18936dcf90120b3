/// The verdict on a cluster's health. `HealthChecks` asks all members for their `MemberHealth`, and
/// joins the answers with the cluster state into a `ClusterView`. The pure `Diagnosis` maps that to
/// findings. Commands, the console and the metrics show these, and have no rules of their own.
package io.quorate.server.health;
