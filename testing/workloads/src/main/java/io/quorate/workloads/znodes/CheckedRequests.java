package io.quorate.workloads.znodes;

import static io.quorate.workloads.znodes.SessionRules.EVENTS_FIRST;
import static io.quorate.workloads.znodes.SessionRules.IN_ORDER_AND_ONCE;
import static io.quorate.workloads.znodes.SessionRules.NEVER_BACKWARDS;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.kv.tree.TreeError;
import io.quorate.workloads.znodes.ZxidOrder.Ephemeral;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The pipelined requests of one client, and the checks of their responses. The client has a
/// counter and an ephemeral node, and reads and watches those of the others.
///
/// If each request takes effect in order and at most once, a counter always equals its version.
/// Only a write that is refused for a full disk leaves a gap, by which the counter is ahead.
final class CheckedRequests {
  @FunctionalInterface
  private interface Check {
    void accept(NodeReply reply) throws IOException;
  }

  private record Pending(int number, Check check, Check ifRefused) {}

  private final ZnodePorts ports;
  private final SessionRules rules;
  private final ZxidOrder order;
  private final String prefix;
  private final String counterPath;

  private final Queue<Pending> pendingRequests = new ArrayDeque<>();
  private int pendingPings;
  private long lastZxid;
  private int sentCount;
  private int confirmedCount;

  /// The increments that the present connection has had refused.
  private int refusedCount;

  /// The last change of each watched counter, as this client has read it.
  private final Map<String, Long> watchedZxids = new TreeMap<>();

  private final Map<String, Integer> seenCounts = new HashMap<>();

  /// The ephemeral node of the present session.
  private Optional<Ephemeral> ephemeral = Optional.empty();

  private int ephemeralNumber;

  /// The nodes of ended sessions, until the zxid of the next write bounds their end.
  private final List<Ephemeral> endedEphemerals = new ArrayList<>();

  CheckedRequests(
      ZnodePorts ports, SessionRules rules, ZxidOrder order, String prefix, int client) {
    this.ports = ports;
    this.rules = rules;
    this.order = order;
    this.prefix = prefix;
    this.counterPath = prefix + "-" + client;
  }

  /// Begins a connection: restores the watches, and finds out which writes of the previous
  /// connection were executed.
  void resume(ZooKeeperClient connection) throws IOException {
    pendingRequests.clear();
    pendingPings = 0;
    refusedCount = 0;
    if (!watchedZxids.isEmpty()) {
      send(
          connection,
          NodeRequest.setWatches(lastZxid, List.copyOf(watchedZxids.keySet())),
          _ -> {});
    }
    send(
        connection,
        NodeRequest.create(counterPath, Bytes.utf8("0")),
        reply -> {
          if (reply.is(TreeError.OK)) {
            order.addWrite(counterPath, reply.zxid());
          }
        },
        _ -> {
          throw new IOException("the server has no room for a counter");
        });
    readCounter(connection, confirmedCount);
    awaitResponses(connection);
    sentCount = confirmedCount;
    if (ephemeral.isEmpty()) {
      String path = counterPath + "-ephemeral-" + ++ephemeralNumber;
      send(
          connection,
          NodeRequest.create(path, Optional.of(Bytes.EMPTY), List.of(Acl.OPEN), Mode.EPHEMERAL),
          reply -> ephemeral = Optional.of(order.addEphemeral(path, reply.zxid())),
          _ -> {});
    }
  }

  void sendAny(ZooKeeperClient connection, RandomGenerator random) throws IOException {
    switch (random.nextInt(7)) {
      case 0, 1 -> increment(connection);
      case 2 -> readCounter(connection, sentCount);
      case 3 -> watch(connection, prefix + "-" + random.nextInt(MovingSessions.CLIENTS));
      case 4 -> writeEphemeral(connection);
      case 5 -> ping(connection);
      default -> {
        List<Ephemeral> recent = order.newestEphemerals(2 * MovingSessions.CLIENTS);
        if (!recent.isEmpty()) {
          lookUp(connection, recent.get(random.nextInt(recent.size())));
        }
      }
    }
  }

  void ping(ZooKeeperClient connection) throws IOException {
    pendingPings++;
    connection.ping();
  }

  void increment(ZooKeeperClient connection) throws IOException {
    int count = ++sentCount;
    send(
        connection,
        NodeRequest.setData(counterPath, Bytes.utf8(String.valueOf(count))),
        reply -> {
          int version = reply.is(TreeError.OK) ? reply.record().stat().version() : -1;
          rules.require(
              IN_ORDER_AND_ONCE,
              version == count - refusedCount,
              "write %d of %s has version %d and error %d",
              count,
              counterPath,
              version,
              reply.error());
          confirmedCount = count - refusedCount;
          order.addWrite(counterPath, reply.zxid());
          ephemeral.ifPresent(node -> node.addSessionWrite(reply.zxid()));
          endedEphemerals.forEach(node -> node.addSessionEnd(reply.zxid()));
          endedEphemerals.clear();
          ports.count("writes of nodes");
        },
        _ -> refusedCount++);
  }

  private void readCounter(ZooKeeperClient connection, int countMin) throws IOException {
    int countMax = sentCount;
    send(
        connection,
        NodeRequest.getData(counterPath),
        reply -> {
          confirmedCount = reply.is(TreeError.OK) ? checkCounter(counterPath, reply).version() : -1;
          rules.require(
              IN_ORDER_AND_ONCE,
              confirmedCount >= countMin - refusedCount
                  && confirmedCount <= countMax - refusedCount,
              "%s has %d, and %d to %d were expected",
              counterPath,
              confirmedCount,
              countMin - refusedCount,
              countMax - refusedCount);
        });
  }

  private void watch(ZooKeeperClient connection, String path) throws IOException {
    send(
        connection,
        NodeRequest.watch(path),
        reply -> {
          if (reply.is(TreeError.OK)) {
            NodeStat stat = checkCounter(path, reply);
            int seen = seenCounts.getOrDefault(path, 0);
            rules.require(
                NEVER_BACKWARDS,
                stat.version() >= seen,
                "%s has %d after %d",
                path,
                stat.version(),
                seen);
            seenCounts.put(path, stat.version());
            long watched = watchedZxids.computeIfAbsent(path, _ -> stat.modifiedZxid());
            rules.require(
                EVENTS_FIRST,
                watched == stat.modifiedZxid(),
                "%s has changed at %d and again at %d, without an event",
                path,
                watched,
                stat.modifiedZxid());
          }
        });
  }

  private NodeStat checkCounter(String path, NodeReply reply) throws IOException {
    String count = reply.record().string();
    NodeStat stat = reply.record().stat();
    rules.require(
        IN_ORDER_AND_ONCE,
        count.equals(String.valueOf(stat.version()))
            || (ports.hasDiskBeenFull() && Integer.parseInt(count) > stat.version()),
        "%s has %s after %d writes",
        path,
        count,
        stat.version());
    return stat;
  }

  private void writeEphemeral(ZooKeeperClient connection) throws IOException {
    if (ephemeral.isPresent()) {
      Ephemeral node = ephemeral.get();
      send(
          connection,
          NodeRequest.setData(node.path, Bytes.EMPTY),
          reply -> {
            node.addLookup(reply.zxid(), reply.is(TreeError.OK));
            node.addSessionWrite(reply.zxid());
          },
          _ -> {});
    }
  }

  /// Looks up every ephemeral node that has ever existed.
  void lookUpAll(ZooKeeperClient connection) throws IOException {
    for (Ephemeral node : order.newestEphemerals(Integer.MAX_VALUE)) {
      lookUp(connection, node);
    }
  }

  private void lookUp(ZooKeeperClient connection, Ephemeral node) throws IOException {
    send(
        connection,
        NodeRequest.getData(node.path),
        reply -> node.addLookup(reply.zxid(), !reply.is(TreeError.NO_NODE)));
  }

  void closeSession(ZooKeeperClient connection) throws IOException {
    send(
        connection,
        NodeRequest.closeSession(),
        reply -> ephemeral.ifPresent(node -> node.addSessionEnd(reply.zxid())));
  }

  /// Forgets the watches and the ephemeral node of a session that has ended.
  void forgetSession() {
    ephemeral.ifPresent(endedEphemerals::add);
    ephemeral = Optional.empty();
    watchedZxids.clear();
  }

  private void send(ZooKeeperClient connection, NodeRequest request, Check check)
      throws IOException {
    send(connection, request, check, check);
  }

  private void send(ZooKeeperClient connection, NodeRequest request, Check check, Check ifRefused)
      throws IOException {
    connection.send(request);
    pendingRequests.add(new Pending(connection.lastNumber(), check, ifRefused));
  }

  /// Checks responses and events until no request is pending.
  ///
  /// @throws IOException also if an increment was refused. The next connection closes the gap
  void awaitResponses(ZooKeeperClient connection) throws IOException {
    connection.flush();
    while (!pendingRequests.isEmpty() || pendingPings > 0) {
      NodeReply reply = connection.receive();
      if (reply.number() == NodeReply.PING) {
        pendingPings--;
      } else if (reply.number() == NodeReply.EVENT) {
        var _ = reply.record().int64(); // type and state
        watchedZxids.remove(reply.record().string());
        ports.count("events of nodes");
      } else if (reply.is(TreeError.RUNTIME_INCONSISTENCY)) {
        ports.count("unreadable nodes");
        throw new IOException("the server cannot read a value at present");
      } else {
        checkResponse(reply);
      }
    }
    if (refusedCount > 0) {
      throw new IOException("the server has no room for an increment");
    }
  }

  private void checkResponse(NodeReply reply) throws IOException {
    Pending request = pendingRequests.poll();
    if (request == null || request.number != reply.number()) {
      rules.require(IN_ORDER_AND_ONCE, false, "response %d is out of order", reply.number());
      throw new IOException("the response belongs to another request");
    }
    rules.require(
        NEVER_BACKWARDS, reply.zxid() >= lastZxid, "zxid %d after %d", reply.zxid(), lastZxid);
    lastZxid = reply.zxid();
    watchedZxids.forEach((path, watched) -> {
      long changed = order.nextWrite(path, watched);
      rules.require(
          EVENTS_FIRST,
          changed > lastZxid,
          "%s has changed at %d, and there was no event before the response at %d",
          path,
          changed,
          lastZxid);
    });
    if (reply.is(TreeError.SYSTEM_ERROR) && ports.hasDiskBeenFull()) {
      ports.count("refused writes of nodes");
      request.ifRefused.accept(reply);
    } else {
      request.check.accept(reply);
    }
    rules.countResponse();
  }
}
