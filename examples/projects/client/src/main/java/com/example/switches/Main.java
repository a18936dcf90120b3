package com.example.switches;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.time.Duration;

/// Flips a switch: `mvn compile exec:java -Dexec.args="localhost:2379 dark-mode"`.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    if (arguments.length != 2) {
      System.err.println("arguments: HOST:PORT FEATURE");
      System.exit(2);
    }
    try (EtcdClient client = EtcdClient.of(Endpoint.parse(arguments[0]), Duration.ofSeconds(20))) {
      Switches switches = new Switches(client);
      String feature = arguments[1];
      switches.set(feature, !switches.isOn(feature));
      System.out.println(feature + (switches.isOn(feature) ? " is on" : " is off"));
    }
  }
}
