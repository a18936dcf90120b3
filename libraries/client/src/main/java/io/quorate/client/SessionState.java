package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.LeaseRevokeResponse;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.session.ExecuteResponse;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// What a session has read and written in one keyspace, as far as its next reads depend on it
/// ([ReadLevel]).
///
/// The state belongs to no node and no connection. To continue a session in another process, pass
/// on the [#text].
///
/// May be used by many threads and clients at once. Each request sees the state that the answers
/// before it have left. After requests at the same time, reads may wait for more than their level
/// requires.
@API(status = STABLE)
public final class SessionState {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,18})\\.([A-Za-z0-9_-]{1,1000})");

  /// @param token what the server has returned for one request after the other
  /// @param revision covers the answers to other requests
  private record Seen(String token, long revision) {}

  private final AtomicReference<Seen> seen;

  /// The state of a new session.
  public SessionState() {
    this(new Seen("new", 0));
  }

  private SessionState(Seen seen) {
    this.seen = new AtomicReference<>(seen);
  }

  /// Continues a session.
  ///
  /// @param text the [#text] of its last state
  /// @throws IllegalArgumentException if it is none
  public static SessionState of(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("not the text of a session's state: " + text);
    }
    return new SessionState(new Seen(parts.group(2), Long.parseLong(parts.group(1))));
  }

  /// The present state: up to a few hundred letters, digits, `.`, `-` and `_`.
  public String text() {
    Seen present = seen.get();
    return present.revision + "." + present.token;
  }

  @Override
  public String toString() {
    return text();
  }

  /// Adds the answer to a request.
  ///
  /// @param sent what the request was sent with
  /// @param token nothing from etcd and old releases, whose reads are linearizable instead
  private void add(Seen sent, @Nullable String token, long revision) {
    seen.updateAndGet(present ->
        token != null && present.token.equals(sent.token)
            ? new Seen(token, present.revision)
            : new Seen(present.token, Math.max(present.revision, revision)));
  }

  /// Sends the state with each request, and adds the answer.
  ClientInterceptor interceptor() {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<R> listener, Metadata headers) {
            Seen sent = seen.get();
            ReadHeaders.addSession(headers, sent.token, sent.revision);
            super.start(new Answer<>(listener, sent), headers);
          }
        };
      }
    };
  }

  private final class Answer<R> extends SimpleForwardingClientCallListener<R> {
    private final Seen sent;
    private long revision;

    Answer(ClientCall.Listener<R> listener, Seen sent) {
      super(listener);
      this.sent = sent;
    }

    @Override
    public void onMessage(R message) {
      revision = revisionOf(message);
      super.onMessage(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // A write may have been executed although its answer is an error.
      add(sent, trailers.get(ReadHeaders.SESSION), revision);
      super.onClose(status, trailers);
    }
  }

  /// The revision of an answer that tells about keys; 0 for others.
  private static long revisionOf(Object message) {
    if (message instanceof RangeResponse read) {
      return read.getHeader().getRevision();
    } else if (message instanceof PutResponse put) {
      return put.getHeader().getRevision();
    } else if (message instanceof DeleteRangeResponse deletion) {
      return deletion.getHeader().getRevision();
    } else if (message instanceof TxnResponse txn) {
      return txn.getHeader().getRevision();
    } else if (message instanceof ExecuteResponse write) {
      return write.getHeader().getRevision();
    } else if (message instanceof LeaseRevokeResponse deletion) {
      return deletion.getHeader().getRevision();
    }
    return 0;
  }
}
