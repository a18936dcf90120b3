/// `quorate top`: what the clients of a cluster are doing. The console shows the same report, which
/// [io.quorate.cli.activity.ClusterActivity] collects.
@org.jspecify.annotations.NullMarked
package io.quorate.cli.activity;
