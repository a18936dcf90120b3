package io.quorate.client;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.client.connection.Channels;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Fetches a backup from the first node that sends one, and prefers nodes that have a leader.
final class BackupDownload {
  private final OutputStream out;
  private boolean hasBegun;
  private boolean lacksLeader;
  private boolean isNodeStarting;
  private @Nullable EtcdException refusal;

  private BackupDownload(OutputStream out) {
    this.out = out;
  }

  static void run(UnaryCalls calls, OutputStream out) throws IOException {
    Deadline end = calls.deadline();
    while (true) {
      BackupDownload download = new BackupDownload(out);
      if (download.tryAll(calls)) {
        return;
      }
      CompletableFuture<Boolean> pause = new CompletableFuture<>();
      if (!download.isNodeStarting || !calls.repeatBefore(end, () -> pause.complete(true))) {
        throw Objects.requireNonNull(download.refusal);
      }
      var unused = calls.await(pause);
    }
  }

  private boolean tryAll(UnaryCalls calls) throws IOException {
    if (calls.nodes().count() == 1) {
      return tryEachNode(calls);
    }
    return tryEachNode(calls.with(Channels.requireLeader())) || (lacksLeader && tryEachNode(calls));
  }

  private boolean tryEachNode(UnaryCalls calls) throws IOException {
    Nodes nodes = calls.nodes();
    for (int attempt = 0; attempt < nodes.count(); attempt++) {
      int node = nodes.preferred();
      try {
        download(calls.newCall(node, MaintenanceGrpc.getSnapshotMethod()));
        return true;
      } catch (StatusRuntimeException e) {
        Status status = e.getStatus();
        EtcdException failure = new EtcdException(nodes.endpoint(node), Failure.of(status));
        if (hasBegun || status.getCode() != Status.Code.UNAVAILABLE) {
          throw failure;
        }
        lacksLeader |= failure.reason() == Failure.Reason.NO_LEADER;
        isNodeStarting |= FailureReasons.isStarting(status);
        // What a server has said tells more than that another one is down.
        if (refusal == null || status.getCause() == null) {
          refusal = failure;
        }
        nodes.leave(node);
      }
    }
    return false;
  }

  private void download(ClientCall<SnapshotRequest, SnapshotResponse> call) throws IOException {
    try {
      Iterator<SnapshotResponse> parts =
          ClientCalls.blockingServerStreamingCall(call, SnapshotRequest.getDefaultInstance());
      while (parts.hasNext()) {
        ByteString part = parts.next().getBlob();
        hasBegun = true;
        part.writeTo(out);
      }
    } finally {
      call.cancel("the backup has ended", null);
    }
  }
}
