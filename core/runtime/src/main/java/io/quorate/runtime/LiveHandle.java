package io.quorate.runtime;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.net.JoinHandler;
import io.quorate.net.NodeLoop;
import io.quorate.net.Traffic;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.port.Delays;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.WriteStatistics;
import io.quorate.wal.snapshot.PinnedFiles;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongFunction;

/// The [NodeHandle] of a [LiveNode].
record LiveHandle(NodeDriver driver, GroupHost groups) implements NodeHandle {
  @Override
  public void suggest(Map<NodeId, List<HostPort>> addresses) {
    driver.executeUnlessStopped(() -> driver.peers.suggest(addresses));
  }

  @Override
  public boolean hasOneWayPeer() {
    return driver.peers.network().hasOneWayPeer();
  }

  @Override
  public void answerInquiries(LongFunction<Bytes> answers) {
    driver.onLoop(() -> driver.peers.network().answerInquiries(answers));
  }

  @Override
  public void answerJoinRequests(JoinHandler joins) {
    driver.onLoop(() -> driver.peers.network().answerJoinRequests(joins));
  }

  @Override
  public void markFoundedAt(ClusterVersion version) {
    var _ = driver.loop.call(() -> driver.node.followClusterVersion(version));
  }

  @Override
  public void checkNewPeers(PeerCheck check) {
    driver.onLoop(() -> driver.peers.checkNewPeers(check));
  }

  @Override
  public void markRestored() {
    driver.onLoop(driver.node::markRestored);
  }

  @Override
  public void answerPageRequests(Function<String, Bytes> pages) {
    driver.onLoop(() -> driver.peers.network().answerPageRequests(pages));
  }

  @Override
  public NodeLoop loop() {
    return driver.loop;
  }

  @Override
  public Traffic traffic() {
    return driver.peers.network().traffic();
  }

  @Override
  public WriteStatistics logWrites() {
    return driver.log.writes();
  }

  @Override
  public PinnedFiles pinnedFiles() {
    return driver.snapshots().pinned();
  }

  @Override
  public WriteStatistics stateWrites() {
    return driver.snapshots().stateWrites();
  }

  @Override
  public WriteStatistics snapshotWrites() {
    return driver.snapshots().snapshotWrites();
  }

  @Override
  public int openFiles() {
    return driver.openFiles();
  }

  @Override
  public boolean logIsFull() {
    return driver.diskIsFull();
  }

  @Override
  public boolean logIsSpent() {
    return driver.log.reserveExhausted();
  }

  @Override
  public Delays delays() {
    return driver.node.delays();
  }

  @Override
  public boolean diskStalls() {
    return driver.node.diskStalls();
  }

  @Override
  public OptionalLong resumption() {
    return driver.loop.call(driver.node::resumption);
  }
}
