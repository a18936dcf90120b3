package io.quorate.workloads.testbed;

import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The owner of a cluster, as its workloads see it. The simulator of whole servers is one.
public interface Testbed {
  /// The group of the default keyspace.
  long DEFAULT_GROUP = 2;

  /// Connections whose calls are delayed and break, and which a wiretap observes.
  Environment tapped(Wiretap wiretap);

  /// A new client of a random running server. Its calls break only if the server exits.
  EtcdClient directClient();

  /// The revision of the default keyspace before the first write to the first cluster.
  long firstRevision();

  /// How often the cluster has been wiped or restored.
  int generation();

  /// @param listener gets the keys and values with which each further generation begins
  void onNewGeneration(Consumer<Map<String, String>> listener);

  /// The groups that exist, with the terms of their leaders.
  Map<Long, Optional<Long>> termsByGroup();

  /// The time since the run began, by a clock without drift.
  Duration time();

  /// The longest time of a request in a run that has delays and no other faults.
  ///
  /// @param commands how many commands the request consists of; 0 for a read
  Duration latencyMax(Endpoint server, int commands, int otherClients);

  /// A server coordinates a commit to several keyspaces now. The testbed may crash it.
  void commitBegins(Endpoint coordinator);

  boolean haveFaultsEnded();

  /// Counts an outcome for the report of the run.
  void count(String outcome);

  /// Ends the run by throwing an error, unless the rule holds.
  void require(String rule, boolean holds, String format, Object... values);
}
