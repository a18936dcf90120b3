package io.quorate.migrate.zookeeper;

import io.quorate.client.Endpoint;
import io.quorate.kv.tree.TreeError;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.ZooKeeperClient;
import io.quorate.zookeeper.wire.RecordReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A session whose answers and events are received by a thread of its own. It must send a request
/// every few seconds.
final class TreeConnection implements AutoCloseable {
  /// @param zxid -1 if the server does not tell it
  record Event(long zxid, int type, String path) {
    static final int CREATED = 1;
  }

  private final Endpoint server;
  private final Chroot chroot;
  private final Duration timeout;
  private final ZooKeeperClient client;
  private final Queue<CompletableFuture<NodeReply>> waiting = new ConcurrentLinkedQueue<>();
  private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private boolean sendsEvents;
  private volatile long zxid;
  private volatile boolean isClosed;

  private TreeConnection(
      Endpoint server, ZooKeeperClient client, Ensemble ensemble, long seenZxid) {
    this.server = server;
    this.chroot = ensemble.chroot();
    this.timeout = ensemble.timeout();
    this.client = client;
    this.zxid = seenZxid;
    Thread reader = new Thread(this::readAll, "answers of " + server);
    reader.setDaemon(true);
    reader.start();
  }

  /// Connects to the first server that accepts a session.
  ///
  /// @param seenZxid a server with an older state refuses the session
  /// @param authInfos what the client shows about itself
  /// @throws IOException if no server does
  static TreeConnection open(Ensemble ensemble, long seenZxid, List<AuthInfo> authInfos)
      throws IOException {
    IOException failure = new IOException("no servers");
    for (Endpoint each : ensemble.servers()) {
      try {
        ZooKeeperClient client =
            new ZooKeeperClient(each, ensemble.timeout(), seenZxid).awaitSession();
        if (ensemble.login().isPresent()) {
          ensemble.login().get().logIn(client, each.host());
        }
        for (AuthInfo authInfo : authInfos) {
          client.authenticate(authInfo.scheme(), authInfo.secret());
        }
        return new TreeConnection(each, client, ensemble, seenZxid);
      } catch (IOException e) {
        failure = e;
      }
    }
    throw failure;
  }

  /// Sends a request, at the latest when an answer is awaited.
  CompletableFuture<NodeReply> send(NodeRequest request) throws IOException {
    CompletableFuture<NodeReply> answer = new CompletableFuture<>();
    waiting.add(answer);
    client.send(request);
    return answer;
  }

  /// @throws IOException if the connection is lost; whether the request was executed is unknown
  NodeReply await(CompletableFuture<NodeReply> answer) throws IOException, InterruptedException {
    client.flush();
    if (isClosed) {
      fail(new IOException("the connection is lost"));
    }
    try {
      return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("%s does not answer".formatted(server), e);
    }
  }

  NodeReply call(NodeRequest request) throws IOException, InterruptedException {
    return await(send(request));
  }

  /// Asks for the events of all nodes.
  ///
  /// @return false if the server is older than ZooKeeper 3.6. It then ends the connection
  boolean watchAll() throws IOException, InterruptedException {
    sendsEvents = call(NodeRequest.watchAll(chroot.path())).is(TreeError.OK);
    return sendsEvents;
  }

  /// The paths of events are relative to it, and those of requests are not.
  Chroot chroot() {
    return chroot;
  }

  /// Waits for the events of all changes until now, and returns the zxid that they reach.
  long sync() throws IOException, InterruptedException {
    call(NodeRequest.sync("/"));
    return zxid;
  }

  boolean sendsEvents() {
    return sendsEvents;
  }

  /// The events that have arrived; waits for the first one.
  List<Event> events(long waitMillis) throws InterruptedException {
    List<Event> all = new ArrayList<>();
    Event first = events.poll(waitMillis, TimeUnit.MILLISECONDS);
    if (first != null) {
      all.add(first);
      events.drainTo(all);
    }
    return all;
  }

  /// The nodes whose creation [#events] has not returned yet.
  List<String> pendingCreations() {
    return events.stream().filter(each -> each.type() == Event.CREATED).map(Event::path).toList();
  }

  /// The latest state that the server has shown.
  long zxid() {
    return zxid;
  }

  private void readAll() {
    try {
      while (true) {
        receive(client.receive());
      }
    } catch (IOException e) {
      isClosed = true;
      fail(e);
    }
  }

  private void receive(NodeReply reply) throws IOException {
    if (reply.number() == NodeReply.EVENT) {
      RecordReader event = reply.record();
      int type = event.int32();
      var _ = event.int32(); // the state of the session
      events.add(new Event(reply.zxid(), type, chroot.relative(event.string())));
      return;
    }
    zxid = Math.max(zxid, reply.zxid());
    CompletableFuture<NodeReply> next = waiting.poll();
    if (next == null) {
      throw new IOException("an answer without a request");
    }
    next.complete(reply);
  }

  private void fail(Exception cause) {
    for (var next = waiting.poll(); next != null; next = waiting.poll()) {
      next.completeExceptionally(cause);
    }
  }

  /// Ends the session, too.
  @Override
  public void close() {
    client.close();
  }
}
