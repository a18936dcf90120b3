package io.quorate.server.service.etcd;

import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.server.call.StreamPosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The keep-alives that have no response yet. A second renewal does no harm.
final class RenewalPosition
    implements StreamPosition<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
  private static final int LEASE_BYTES = 96;

  /// Their numbers by lease, without zeros.
  private final Map<Long, Integer> open = new LinkedHashMap<>();

  @Override
  public void onRequest(LeaseKeepAliveRequest request) {
    open.merge(request.getID(), 1, Integer::sum);
  }

  @Override
  public boolean onResponse(LeaseKeepAliveResponse response) {
    open.computeIfPresent(response.getID(), (_, count) -> count == 1 ? null : count - 1);
    return true;
  }

  @Override
  public List<LeaseKeepAliveRequest> unanswered() {
    List<LeaseKeepAliveRequest> requests = new ArrayList<>();
    open.forEach((lease, count) ->
        requests.addAll(
            Collections.nCopies(count, LeaseKeepAliveRequest.newBuilder().setID(lease).build())));
    return requests;
  }

  /// If this member is cut off, the leases expire unless their client turns to another one.
  @Override
  public boolean isUrgent() {
    return !open.isEmpty();
  }

  @Override
  public long bytes() {
    return (long) open.size() * LEASE_BYTES;
  }
}
