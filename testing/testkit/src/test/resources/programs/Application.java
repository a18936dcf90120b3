import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.QuorateServer;

/** Tests an application on an older Java. */
public class Application {
  public static void main(String[] arguments) {
    Bytes key = Bytes.utf8("key");
    try (QuorateServer server = QuorateServer.start()) {
      EtcdClient client = server.client();
      client.put(key, Bytes.utf8("value")).orElseThrow();
      System.out.println(client.get(key, ReadLevel.LINEARIZABLE).first().get().value().toUtf8());
      server.leader().stop();
    }
  }
}
