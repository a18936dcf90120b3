package io.quorate.server.base.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.quorate.api.etcd.WatchGrpc;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientVersionsTest {
  @Test
  void only_versions_of_etcd_become_labels() {
    ClientVersions versions = new ClientVersions();
    for (String version : List.of("3.6", "3.600", "anything")) {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), version);
      versions.counterFor(headers).accept(WatchGrpc.getWatchMethod());
    }
    MetricsText text = new MetricsText();
    versions.writeTo(text);

    assertThat(text.toString())
        .contains("\"3.6\",type=\"stream\"} 1", "\"unknown\",type=\"stream\"} 2");
  }
}
