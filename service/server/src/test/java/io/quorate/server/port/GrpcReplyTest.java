package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.Handler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrpcReplyTest {
  /// A call that runs out of memory when it sends an answer.
  private static final class Exhausted extends ServerCall<PutRequest, PutResponse> {
    private final MethodDescriptor<PutRequest, PutResponse> method;

    Exhausted(MethodDescriptor<PutRequest, PutResponse> method) {
      this.method = method;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(PutResponse message) {
      throw new OutOfMemoryError("a test");
    }

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<PutRequest, PutResponse> getMethodDescriptor() {
      return method;
    }
  }

  @Test
  void a_failure_to_send_an_answer_does_not_affect_the_calling_thread() {
    List<Reply<PutResponse>> replies = new ArrayList<>();
    ServerMethodDefinition<PutRequest, PutResponse> definition =
        GrpcStreamTest.overGrpc(
            KVGrpc.getPutMethod(), Handler.atMember((_, call) -> replies.add(call)));
    ServerCall.Listener<PutRequest> call =
        definition
            .getServerCallHandler()
            .startCall(new Exhausted(definition.getMethodDescriptor()), new Metadata());
    call.onMessage(PutRequest.getDefaultInstance());
    call.onHalfClose();
    assertThatCode(() -> replies.getFirst().answer(PutResponse.getDefaultInstance()))
        .doesNotThrowAnyException();
  }
}
