package io.quorate.workloads.testbed;

import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.OpenResponse;
import io.quorate.api.session.SessionGrpc;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;

/// The calls of a session, each sent once. The retries of [io.quorate.client.Session] would hide a
/// failed call.
record SessionCalls(long id, long group) {
  static SessionCalls open(EtcdClient client) {
    OpenResponse opened =
        client.call(SessionGrpc.getOpenMethod(), OpenRequest.getDefaultInstance());
    return new SessionCalls(opened.getSession(), opened.getGroup());
  }

  /// @param number of the command in this session
  Outcome<ExecuteResponse> put(EtcdClient client, long number, PutRequest put) {
    return client.write(
        SessionGrpc.getExecuteMethod(),
        ExecuteRequest.newBuilder()
            .setSession(id)
            .setGroup(group)
            .setNumber(number)
            .setLowest(number)
            .setCommand(RequestOp.newBuilder().setRequestPut(put))
            .build());
  }
}
