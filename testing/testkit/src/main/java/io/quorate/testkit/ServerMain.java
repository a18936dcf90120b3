package io.quorate.testkit;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/// The process that [ServerInProcess] starts. It answers on its standard output, so everything else
/// is written to the standard error. It ends with its standard input, also if the tests have
/// crashed.
final class ServerMain {
  static final String STARTED = "started";
  static final String READY = "ready";

  /// On the standard input: the server has to end in an orderly way.
  static final int STOP = 's';

  private ServerMain() {}

  public static void main(String[] flags) {
    PrintStream answers = System.out;
    System.setOut(System.err);
    try {
      NodeServer server = ServerInThisJvm.start(List.of(flags));
      Thread end = new Thread(() -> awaitEnd(server), "end");
      end.setDaemon(true);
      end.start();
      answers.println(STARTED);
      server.awaitReady();
      answers.println(READY);
    } catch (RuntimeException | Error e) {
      answers.println(e instanceof LinkageError old ? QuorateServer.explanation(old) : e);
      answers.flush();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void awaitEnd(NodeServer server) {
    try {
      if (System.in.read() == STOP) {
        server.stop();
      }
    } catch (IOException e) {
      // The tests have ended.
    }
    Runtime.getRuntime().halt(0);
  }
}
