package io.quorate.app;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorate.net.tls.KeyPairFiles;
import java.nio.file.Files;
import java.nio.file.Path;

/// Issues certificates for servers and clients on the loopback interface, as files in a folder.
public final class CertificateAuthority {
  private final Path folder;
  private final X509Bundle root;

  public CertificateAuthority(Path folder) throws Exception {
    this.folder = folder;
    this.root =
        new CertificateBuilder()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(file(), root.getCertificatePEM());
  }

  public Path file() {
    return folder.resolve("authority.pem");
  }

  public KeyPairFiles issue(String commonName) throws Exception {
    X509Bundle bundle =
        new CertificateBuilder()
            .subject("CN=" + commonName)
            .addSanIpAddress("127.0.0.1")
            .addExtendedKeyUsageServerAuth()
            .addExtendedKeyUsageClientAuth()
            .buildIssuedBy(root);
    return new KeyPairFiles(
        Files.writeString(folder.resolve(commonName + ".pem"), bundle.getCertificatePEM()),
        Files.writeString(folder.resolve(commonName + "-key.pem"), bundle.getPrivateKeyPEM()));
  }
}
