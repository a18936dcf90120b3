package io.quorate.server.service.etcd;

import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.server.call.StreamPosition;
import java.util.List;

/// The election that a client observes, and the last leader that it has received. The next replica
/// begins with the present leader, which the client may know.
final class ObserverPosition implements StreamPosition<LeaderRequest, LeaderResponse> {
  private List<LeaderRequest> first = List.of();
  private long reportedRevision;

  @Override
  public void onRequest(LeaderRequest request) {
    if (first.isEmpty()) {
      first = List.of(LeaderRequest.newBuilder().setName(request.getName()).build());
    }
  }

  @Override
  public boolean onResponse(LeaderResponse response) {
    boolean isNew = response.getKv().getModRevision() != reportedRevision;
    reportedRevision = response.getKv().getModRevision();
    return isNew;
  }

  @Override
  public List<LeaderRequest> unanswered() {
    return first;
  }

  @Override
  public long bytes() {
    return first.isEmpty() ? 0 : first.getFirst().getName().size();
  }
}
