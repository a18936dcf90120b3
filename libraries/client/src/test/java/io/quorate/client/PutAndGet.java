package io.quorate.client;

import io.quorate.bytes.Bytes;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.TlsOptions.Trust;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// The program of [ClassPathProcessTest]. Its arguments are an endpoint and, for TLS, a certificate
/// and its key.
final class PutAndGet {
  private PutAndGet() {}

  public static void main(String[] arguments) throws Exception {
    Endpoint endpoint = Endpoint.parse(arguments[0]);
    if (arguments.length > 1) {
      KeyPairFiles own = new KeyPairFiles(Path.of(arguments[1]), Path.of(arguments[2]));
      endpoint =
          endpoint.withTls(
              ClientTls.load(Optional.of(own.certificate()), Optional.of(own), Trust.VERIFIED));
    }
    try (EtcdClient client = EtcdClient.of(endpoint, Duration.ofSeconds(30))) {
      Bytes key = Bytes.utf8("key");
      client.put(key, Bytes.utf8("stored")).orElseThrow();
      Found found = client.get(key, ReadLevel.LINEARIZABLE);
      System.out.println(found.first().orElseThrow().value().toUtf8());
    }
  }
}
