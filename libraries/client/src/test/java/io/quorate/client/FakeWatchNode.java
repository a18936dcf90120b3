package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A node inside this process that accepts watches. The test sends the responses.
final class FakeWatchNode extends WatchGrpc.WatchImplBase implements AutoCloseable {
  private static final Metadata.Key<String> REQUIRES_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> GROUP =
      Metadata.Key.of("quorate-keyspace-group", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> HISTORY =
      Metadata.Key.of("quorate-keyspace-history", Metadata.ASCII_STRING_MARSHALLER);

  /// The group of the keyspace.
  volatile String group = "1000";

  /// The group that the last client has named, empty if it has named none.
  volatile String namedGroup = "";

  /// The history of the keyspace, and what the last client has said about it.
  volatile String history = "77";

  volatile String namedHistory = "";

  /// The revision at which it confirms a watcher before the client's request returns. If it is 0,
  /// the test confirms watchers.
  volatile long confirmsAt;

  private final BlockingQueue<Watcher> watchers = new LinkedBlockingQueue<>();
  private final String name = InProcessServerBuilder.generateName();
  private final Server server;

  FakeWatchNode() throws IOException {
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(ServerInterceptors.intercept(this, new Headers()))
            .build()
            .start();
  }

  ManagedChannel connection() {
    return InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  /// The next watcher that a client has asked for.
  Watcher next() throws InterruptedException {
    Watcher next = watchers.poll(10, TimeUnit.SECONDS);
    assertThat(next).as("another watcher").isNotNull();
    return next;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> client) {
    return new StreamObserver<>() {
      @Override
      public void onNext(WatchRequest request) {
        Watcher watcher =
            new Watcher(
                request.getCreateRequest(), (ServerCallStreamObserver<WatchResponse>) client);
        if (confirmsAt != 0) {
          watcher.created(confirmsAt);
        }
        watchers.add(watcher);
      }

      @Override
      public void onError(Throwable error) {}

      @Override
      public void onCompleted() {}
    };
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  /// What a client has asked for, and how to answer it.
  record Watcher(WatchCreateRequest request, ServerCallStreamObserver<WatchResponse> client) {
    /// Confirms the watcher, at a node with this revision.
    Watcher created(long revision) {
      return send(response(revision).setCreated(true));
    }

    /// Puts the key `k` once for each revision.
    Watcher put(long... revisions) {
      return send(events(revisions));
    }

    /// As [#put], with more to follow.
    Watcher putDivided(long... revisions) {
      return send(events(revisions).setFragment(true));
    }

    Watcher send(WatchResponse.Builder response) {
      client.onNext(response.build());
      return this;
    }

    void fail(Status status) {
      client.onError(status.asRuntimeException());
    }

    static WatchResponse.Builder response(long revision) {
      return WatchResponse.newBuilder()
          .setHeader(ResponseHeader.newBuilder().setRevision(revision));
    }

    private static WatchResponse.Builder events(long... revisions) {
      WatchResponse.Builder response = response(revisions[revisions.length - 1]);
      Arrays.stream(revisions)
          .mapToObj(revision -> KeyValue.newBuilder().setModRevision(revision))
          .forEach(each -> response.addEvents(Event.newBuilder().setKv(each)));
      return response;
    }
  }

  /// Refuses clients that would accept a node without a leader, and names the group.
  private final class Headers implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      assertThat(headers.get(REQUIRES_LEADER)).isEqualTo("true");
      namedHistory = String.valueOf(headers.get(HISTORY));
      namedGroup = headers.containsKey(GROUP) ? headers.get(GROUP) : "";
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata answer) {
              answer.put(GROUP, group);
              answer.put(HISTORY, history);
              super.sendHeaders(answer);
            }
          },
          headers);
    }
  }
}
