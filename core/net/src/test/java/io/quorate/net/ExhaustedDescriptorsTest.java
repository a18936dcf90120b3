package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.bytes.system.Child;
import io.quorate.net.tls.Tls;
import io.quorate.testsupport.SystemTest;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.slf4j.LoggerFactory;

/// A process that has as many files and sockets open as it may. It is one of its own, since the
/// limit holds for a whole process.
@SystemTest
@EnabledOnOs(OS.LINUX)
class ExhaustedDescriptorsTest {
  @Test
  void a_node_that_can_open_no_socket_dials_again_and_stays_on_its_loop() throws Exception {
    String output =
        Child.java(
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                Exhausted.class.getName())
            .under("sh", "-c", "ulimit -n 250 && exec \"$0\" \"$@\"")
            .runChecked();
    assertThat(output.lines().filter(line -> line.contains("Too many open files")))
        .as(output)
        .satisfiesExactly(
            line -> assertThat(line).contains("[node-1]", "cannot connect to node 2"),
            line -> assertThat(line).contains("cannot ask node 2"));
  }

  /// Uses up all descriptors, dials, and gives them back.
  static final class Exhausted {
    private Exhausted() {}

    public static void main(String[] arguments) throws Exception {
      print(LoggerFactory.getLogger(PeerNetwork.class));
      try (TestNode one = TestNode.listening(1, Transport.best());
          TestNode two = TestNode.listening(2, Transport.best())) {
        // Classes cannot be loaded later on.
        failOnce();
        two.connect(one);
        InquiryClient inquirer = new InquiryClient(one.loop, Tls.none(), Duration.ofSeconds(5));
        inquirer.ask(0, two.address());
        Class.forName("io.netty.bootstrap.FailedChannel");
        Class.forName("io.netty.util.concurrent.GlobalEventExecutor");
        List<InputStream> held = new ArrayList<>();
        List<InputStream> more;
        do {
          more = useUp();
          held.addAll(more);
          Thread.sleep(300); // what was just closed gives its descriptor back a little later
        } while (!more.isEmpty());
        one.dial(2, two.address());
        Thread.sleep(500); // dials several times meanwhile, and nothing tells of an attempt in vain
        try {
          inquirer.ask(0, two.address());
        } catch (IOException e) {
          System.out.println("cannot ask node 2: " + e.getMessage());
        }
        for (InputStream each : held) {
          each.close();
        }
        assertThat(one.next()).isEqualTo(new TestNode.Event.Connected(2));
      }
    }

    /// Dials where nobody listens, by a node of its own: it would dial again, and each time free a
    /// descriptor.
    private static void failOnce() throws Exception {
      try (TestNode other = TestNode.listening(4, Transport.best())) {
        other.dial(3, new HostPort("127.0.0.1", 1));
        Thread.sleep(300); // the attempt is refused within that time
      }
    }

    private static void print(org.slf4j.Logger log) {
      AppenderBase<ILoggingEvent> printer =
          new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
              System.out.println("[" + event.getThreadName() + "] " + event.getFormattedMessage());
            }
          };
      printer.start();
      ((Logger) log).setLevel(Level.INFO);
      ((Logger) log).setAdditive(false);
      ((Logger) log).addAppender(printer);
    }

    private static List<InputStream> useUp() throws IOException {
      List<InputStream> held = new ArrayList<>();
      while (true) {
        try {
          held.add(new FileInputStream("/dev/null"));
        } catch (FileNotFoundException e) {
          return held;
        }
      }
    }
  }
}
