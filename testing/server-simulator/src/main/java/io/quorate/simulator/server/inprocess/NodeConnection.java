package io.quorate.simulator.server.inprocess;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeError;
import io.quorate.memory.Account;
import io.quorate.zookeeper.ZooKeeperPort;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.NodeSession;
import io.quorate.zookeeper.wire.MalformedRecordException;
import io.quorate.zookeeper.wire.Operation;
import io.quorate.zookeeper.wire.RecordReader;
import io.quorate.zookeeper.wire.RecordWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A connection of one of ZooKeeper's clients to a server without ports. What the server does for
/// it on an event loop happens only in [#exchange]. All methods must be called on the thread of the
/// server's node.
public final class NodeConnection {
  private final MockTicker clock = Ticker.newMockTicker();
  private final EmbeddedChannel channel;
  private final ByteBuf received = Unpooled.buffer();

  /// The operations of the requests without an answer, by their numbers.
  private final Map<Integer, Operation> waiting = new HashMap<>();

  private boolean isAttached;
  private long time;

  /// @param now in nanoseconds
  NodeConnection(ZooKeeperPort port, long now) {
    this.time = now;
    this.channel =
        EmbeddedChannel.builder()
            .ticker(clock)
            .handlers(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel opened) {
                    port.accept(opened, new Account(Long.MAX_VALUE));
                  }
                })
            .build();
  }

  public boolean isOpen() {
    return channel.isOpen();
  }

  public void close() {
    var _ = channel.close();
    channel.runPendingTasks();
  }

  /// Asks for a session.
  public void attach(NodeSession wanted) {
    send(out -> wanted.request(0, out));
  }

  /// @param number for the answer
  public void send(int number, NodeRequest request) {
    waiting.put(number, request.operation());
    send(out -> request.writeTo(number, out));
  }

  private void send(Consumer<RecordWriter> content) {
    ByteBuf frame = Unpooled.buffer();
    content.accept(new RecordWriter(frame));
    if (channel.isOpen()) {
      var _ = channel.writeInbound(frame);
    }
  }

  /// Lets the server continue, and returns what it has sent since the last call.
  ///
  /// @param now in nanoseconds
  public List<NodeMessage> exchange(long now) {
    clock.advance(now - time, TimeUnit.NANOSECONDS);
    time = now;
    channel.runPendingTasks();
    for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      received.writeBytes(sent);
      sent.release();
    }
    List<NodeMessage> messages = new ArrayList<>();
    while (received.readableBytes() >= Integer.BYTES) {
      byte[] frame = new byte[received.readInt()];
      received.readBytes(frame);
      messages.add(read(Bytes.wrap(frame)));
    }
    received.discardReadBytes();
    return messages;
  }

  private NodeMessage read(Bytes frame) {
    try {
      return isAttached ? readMessage(NodeReply.read(frame)) : readHandshake(frame);
    } catch (MalformedRecordException e) {
      throw new IllegalStateException("the server has sent a malformed answer", e);
    }
  }

  private NodeMessage readHandshake(Bytes frame) throws MalformedRecordException {
    isAttached = true;
    return NodeSession.read(frame)
        .<NodeMessage>map(NodeMessage.Attached::new)
        .orElseGet(NodeMessage.Ended::new);
  }

  private NodeMessage readMessage(NodeReply reply) throws MalformedRecordException {
    int number = reply.number();
    RecordReader in = reply.record();
    if (number == NodeReply.EVENT) {
      var _ = in.int64(); // type and state
      return new NodeMessage.Event(in.string());
    }
    Optional<NodeStat> stat = Optional.empty();
    String data = "";
    if (number != NodeReply.PING) {
      Operation operation = waiting.remove(number);
      if (operation == null) {
        throw new IllegalStateException("an answer to no request: " + number);
      }
      if (reply.is(TreeError.OK)) {
        data = operation == Operation.GET_DATA ? in.string() : "";
        stat =
            operation == Operation.GET_DATA || operation == Operation.SET_DATA
                ? Optional.of(in.stat())
                : Optional.empty();
      }
    }
    return new NodeMessage.Answer(number, reply.zxid(), reply.error(), data, stat);
  }
}
