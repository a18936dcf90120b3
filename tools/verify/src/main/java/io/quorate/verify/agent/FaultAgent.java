package io.quorate.verify.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// The agent. A file in its folder with the number of the process names the present fault.
public final class FaultAgent {
  private static final String JAR = "agent.jar";

  private FaultAgent() {}

  /// Called by the JVM before the server starts.
  ///
  /// @param folder where the agent looks for its file
  public static void premain(String folder, Instrumentation instrumentation) throws IOException {
    Machine.follow(Path.of(folder), file(ProcessHandle.current().pid()));
    instrumentation.addTransformer(new CallReplacement());
  }

  /// The JVM option that starts a server with the agent.
  ///
  /// @param folder where [#cause] writes
  public static String option(Path folder) {
    Path jar = folder.resolve(JAR);
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", FaultAgent.class.getName());
    // A server of another build does not have the classes.
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            FaultAgent.class.getProtectionDomain().getCodeSource().getLocation().toString());
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      out.finish();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the agent", e);
    }
    return "-javaagent:%s=%s".formatted(jar, folder);
  }

  /// Lets a fault happen to a process that has the agent, until the next call.
  public static void cause(Path folder, long pid, MachineFault fault) {
    Path written = folder.resolve(file(pid) + ".new");
    try {
      Files.writeString(written, fault.word());
      Files.move(written, folder.resolve(file(pid)), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot tell the agent", e);
    }
  }

  private static String file(long pid) {
    return pid + ".fault";
  }
}
