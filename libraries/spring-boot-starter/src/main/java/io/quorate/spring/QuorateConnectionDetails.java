package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import java.util.List;
import org.apiguardian.api.API;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/// Where the cluster is. A bean of this type replaces the properties for endpoints, user and TLS.
@API(status = STABLE)
public interface QuorateConnectionDetails extends ConnectionDetails {
  /// The nodes, each with its TLS and user; at least one.
  List<Endpoint> endpoints();
}
