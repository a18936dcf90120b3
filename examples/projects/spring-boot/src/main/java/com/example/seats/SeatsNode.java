package com.example.seats;

import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import java.util.Optional;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/// The node of the cluster that this application contains.
@Component
class SeatsNode implements SmartLifecycle {
  private final LiveNode.Settings settings;
  private volatile boolean isNewCluster;
  private volatile LiveNode node;
  private volatile Group<Seats, String> seats;

  SeatsNode(ClusterProperties cluster) {
    settings = LiveNode.Settings.of(cluster.directory(), cluster.self(), cluster.members());
    isNewCluster = cluster.found();
  }

  Group<Seats, String> seats() {
    return seats;
  }

  /// The reason why the node has stopped by itself, such as a failed disk.
  Optional<Throwable> failure() {
    return Optional.ofNullable(node.failure().getNow(null));
  }

  @Override
  public void start() {
    node = isNewCluster ? LiveNode.found(settings) : LiveNode.reopen(settings);
    isNewCluster = false;
    seats = node.host(1, new Seats());
    node.start();
  }

  /// Lets another node lead first, so that the clients of the others do not wait for an election.
  @Override
  public void stop() {
    node.handOver();
    node.close();
    node = null;
  }

  @Override
  public boolean isRunning() {
    return node != null;
  }

  /// The web server has a higher phase: it starts after the node, and stops before it.
  @Override
  public int getPhase() {
    return 0;
  }
}
