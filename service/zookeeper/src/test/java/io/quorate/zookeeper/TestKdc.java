package io.quorate.zookeeper;

import io.quorate.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/// A Kerberos server in this process, with the principals `zookeeper/localhost` and `app/host`.
/// Java has one configuration of Kerberos, so only one of these can run at a time.
public final class TestKdc implements AutoCloseable {
  public static final String REALM = "EXAMPLE.COM";

  private final SimpleKdcServer kdc = new SimpleKdcServer();
  private final Path folder;

  public TestKdc(Path folder) throws KrbException {
    this.folder = folder;
    kdc.setWorkDir(folder.toFile());
    kdc.setKdcHost("127.0.0.1");
    kdc.setKdcRealm(REALM);
    kdc.setAllowUdp(false);
    kdc.setKdcTcpPort(FreePorts.find(1).getFirst());
    kdc.init(); // sets java.security.krb5.conf
    kdc.start();
    kdc.createAndExportPrincipals(serverKeytab().toFile(), "zookeeper/localhost");
    kdc.createAndExportPrincipals(folder.resolve("client.keytab").toFile(), "app/host");
  }

  public Path serverKeytab() {
    return folder.resolve("server.keytab");
  }

  /// The options of `Krb5LoginModule` for `app/host`.
  public Map<String, String> clientLogin() {
    return Map.of(
        "useKeyTab",
        "true",
        "keyTab",
        folder.resolve("client.keytab").toString(),
        "principal",
        "app/host@" + REALM,
        "refreshKrb5Config",
        "true");
  }

  @Override
  public void close() throws KrbException {
    kdc.stop();
  }
}
