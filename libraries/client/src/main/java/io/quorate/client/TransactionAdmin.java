package io.quorate.client;

import io.quorate.api.transaction.Decision;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.ResolveRequest;
import io.quorate.api.transaction.TransactionsGrpc;

/// Requests about transactions for operators. They may be sent to several nodes, since each may be
/// executed twice.
record TransactionAdmin(UnaryCalls calls) {
  TransactionReport report() {
    return calls.await(
        calls.read(
            TransactionsGrpc.getListMethod(),
            ListRequest.getDefaultInstance(),
            TransactionReport::of));
  }

  /// @param outcome [Decision#UNDECIDED] for an abort unless it is committed
  String resolve(TransactionName transaction, String reason, Decision outcome) {
    ResolveRequest request =
        ResolveRequest.newBuilder()
            .setId(transaction.message())
            .setWord(reason)
            .setOutcome(outcome)
            .build();
    return calls.await(
        calls.read(
            TransactionsGrpc.getResolveMethod(),
            request,
            response -> TransactionReport.word(response.getDecision())));
  }
}
