package io.quorate.server.audit;

import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.ResponseOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes each change of a write. Each field is copied by name, so that no value can reach the
/// log.
record WriteFields(String keyspace, Consumer<AuditLine> changes) {
  /// The changes of a request, which are found only when the stream is read.
  ///
  /// @param response null if there is none, or if it is sent in parts
  static Stream<AuditLine> of(Object request, String keyspace, @Nullable Object response) {
    return Stream.of(request)
        .mapMulti((write, changes) -> new WriteFields(keyspace, changes).add(write, response));
  }

  private void add(Object request, @Nullable Object response) {
    switch (request) {
      case TxnRequest txn -> addTxn(txn, (TxnResponse) response);
      case ExecuteRequest execute ->
          addOperation(
              execute.getCommand(),
              response instanceof ExecuteResponse executed ? executed.getResult() : null);
      case CommitRequest commit -> {
        for (Part part : commit.getPartsList()) {
          new WriteFields(part.getKeyspace(), changes).addWithoutResponses(part.getWritesList());
        }
      }
      default -> changes.accept(single(request, response));
    }
  }

  /// Without a response, the branch that the comparisons have chosen is unknown.
  private void addTxn(TxnRequest txn, @Nullable TxnResponse response) {
    if (response != null) {
      List<RequestOp> branch =
          response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
      for (int i = 0; i < branch.size(); i++) {
        addOperation(
            branch.get(i), i < response.getResponsesCount() ? response.getResponses(i) : null);
      }
    } else if (txn.getCompareCount() == 0) {
      addWithoutResponses(txn.getSuccessList());
    } else {
      WriteFields either =
          new WriteFields(keyspace, line -> changes.accept(line.with("conditional", true)));
      either.addWithoutResponses(txn.getSuccessList());
      either.addWithoutResponses(txn.getFailureList());
    }
  }

  private void addWithoutResponses(List<RequestOp> operations) {
    operations.forEach(operation -> addOperation(operation, null));
  }

  private void addOperation(RequestOp operation, @Nullable ResponseOp response) {
    switch (operation.getRequestCase()) {
      case REQUEST_PUT -> add(operation.getRequestPut(), null);
      case REQUEST_DELETE_RANGE ->
          add(
              operation.getRequestDeleteRange(),
              response == null ? null : response.getResponseDeleteRange());
      case REQUEST_TXN ->
          addTxn(operation.getRequestTxn(), response == null ? null : response.getResponseTxn());
      case REQUEST_RANGE, REQUEST_NOT_SET -> {}
    }
  }

  private AuditLine single(Object request, @Nullable Object response) {
    AuditLine line = new AuditLine().withText("keyspace", keyspace);
    return switch (request) {
      case PutRequest put ->
          line.with("change", "put").withKey("key", put.getKey()).withId("lease", put.getLease());
      case DeleteRangeRequest delete -> {
        line.with("change", "delete").withRange(delete.getKey(), delete.getRangeEnd());
        yield response instanceof DeleteRangeResponse done
            ? line.with("deleted", done.getDeleted())
            : line;
      }
      case CompactionRequest compaction -> line.with("revision", compaction.getRevision());
      case LeaseGrantRequest grant ->
          line.withId(
                  "lease",
                  response instanceof LeaseGrantResponse granted ? granted.getID() : grant.getID())
              .with("ttl", grant.getTTL());
      case LeaseRevokeRequest revoke -> line.withId("lease", revoke.getID());
      case LockRequest lock -> line.withKey("key", lock.getName()).withId("lease", lock.getLease());
      case UnlockRequest unlock -> line.withKey("key", unlock.getKey());
      case CampaignRequest campaign ->
          line.withKey("key", campaign.getName()).withId("lease", campaign.getLease());
      case ProclaimRequest proclaim -> line.withKey("key", proclaim.getLeader().getKey());
      case ResignRequest resign -> line.withKey("key", resign.getLeader().getKey());
      default -> line;
    };
  }
}
