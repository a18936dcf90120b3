package io.quorate.client;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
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
import org.jspecify.annotations.Nullable;

/// Fetches a backup from the first node that sends one, and prefers nodes that have a leader.
final class BackupDownload {
  private final OutputStream out;
  private boolean hasBegun;
  private boolean lacksLeader;
  private @Nullable EtcdException refusal;

  private BackupDownload(OutputStream out) {
    this.out = out;
  }

  static void run(UnaryCalls calls, OutputStream out) throws IOException {
    BackupDownload download = new BackupDownload(out);
    boolean hasChoice = calls.nodes().count() > 1;
    if (hasChoice && download.tryEachNode(calls.with(Channels.requireLeader()))) {
      return;
    }
    if ((hasChoice && !download.lacksLeader) || !download.tryEachNode(calls)) {
      throw Objects.requireNonNull(download.refusal);
    }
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
