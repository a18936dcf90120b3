package io.quorate.zookeeper.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.zookeeper.wire.Answer;
import io.quorate.zookeeper.wire.RecordWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/// Sends the answers and events of a connection in the order that clients rely on: an event reaches
/// the client before any answer that shows the new state, and not before the answer that has set
/// the watch.
///
/// Events that arrive while answers are being prepared wait for them. An event goes before the
/// first answer whose zxid is not lower.
///
/// Used on the connection's event loop.
final class Outbox {

  private record Event(long zxid, Bytes frame) {}

  private final Channel channel;
  private final Account memory;

  private final Queue<Event> held = new ArrayDeque<>();
  private boolean isHolding;
  private long zxid;

  Outbox(Channel channel, Account memory) {
    this.channel = channel;
    this.memory = memory;
  }

  /// The zxid of the last answer.
  long zxid() {
    return zxid;
  }

  /// Sends the answer to the handshake.
  ///
  /// @param attached the zxid of the state when the connection was attached to its session
  void begin(long attached, Consumer<RecordWriter> frame) {
    zxid = attached;
    send(frame);
  }

  /// Answers are being prepared.
  void hold() {
    isHolding = true;
  }

  /// Sends an event, or keeps it while answers are being prepared.
  ///
  /// @return whether it was kept
  boolean event(long zxidOfChange, Bytes frame) {
    if (isHolding) {
      memory.add(frame.length());
      held.add(new Event(zxidOfChange, frame));
    } else {
      send(out -> out.raw(frame));
    }
    return isHolding;
  }

  /// Sends the events that were kept, because the answers take longer.
  void sendEvents() {
    send(out -> writeEvents(Long.MAX_VALUE, out));
  }

  /// Sends answers that were prepared, with the events between them and after them. One that shows
  /// no state, such as a refusal, repeats the last zxid, so that the client never goes back.
  ///
  /// @return the length of each answer
  int[] answer(List<Answer> answers) {
    int[] sizes = new int[answers.size()];
    isHolding = false;
    send(out -> {
      for (int i = 0; i < sizes.length; i++) {
        Answer answer = answers.get(i).orAt(zxid);
        writeEvents(answer.zxid(), out);
        sizes[i] = answer.writeTo(out);
        zxid = Math.max(zxid, answer.zxid());
      }
      writeEvents(Long.MAX_VALUE, out);
    });
    return sizes;
  }

  /// Sends an answer whose order does not matter.
  void answerAtOnce(Answer answer) {
    send(answer::writeTo);
  }

  private void writeEvents(long zxidMax, RecordWriter out) {
    for (Event next = held.peek(); next != null && next.zxid <= zxidMax; next = held.peek()) {
      memory.add(-next.frame.length());
      out.raw(held.remove().frame);
    }
  }

  /// Sends frames.
  void send(Consumer<RecordWriter> frames) {
    ByteBuf out = channel.alloc().buffer();
    frames.accept(new RecordWriter(out));
    int length = out.readableBytes();
    if (length == 0) {
      out.release();
      return;
    }
    memory.add(length);
    var _ = channel.writeAndFlush(out).addListener(_ -> memory.add(-length));
  }
}
