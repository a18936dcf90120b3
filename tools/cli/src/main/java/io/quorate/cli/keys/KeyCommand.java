package io.quorate.cli.keys;

import io.quorate.api.etcd.RequestOp;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.SessionState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base of commands with keys as arguments.
public abstract class KeyCommand extends DataCommand {
  @Option(
      names = "--key-base64",
      description = "Keys on the command line are Base64, for keys that are not text.")
  private boolean base64;

  @Option(
      names = "--session",
      paramLabel = "FILE",
      description =
          "The file with the state of the session that the command belongs to. The command creates"
              + " or updates it.")
  private @Nullable Path session;

  KeyCommand() {}

  /// The request that the command line describes, as an operation of a txn.
  ///
  /// @throws picocli.CommandLine.ParameterException if the arguments are not valid
  public abstract RequestOp operation() throws IOException;

  final boolean isInSession() {
    return session != null;
  }

  @Override
  protected final <T> T send(EtcdClient client, Function<EtcdClient, T> request) {
    if (session == null) {
      return super.send(client, request);
    }
    SessionState state = state(session);
    T answer = super.send(client, each -> request.apply(each.inSession(state)));
    try {
      Files.writeString(session, state.text() + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return answer;
  }

  private SessionState state(Path file) {
    if (!Files.exists(file)) {
      return new SessionState();
    }
    try {
      return SessionState.of(Files.readString(file).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (IllegalArgumentException e) {
      throw usageError("%s does not hold the state of a session".formatted(file));
    }
  }

  /// @throws picocli.CommandLine.ParameterException if the text does not stand for a key
  final Bytes key(String text) {
    if (base64) {
      return parseOption(
          "--key-base64", text, encoded -> Bytes.wrap(Base64.getDecoder().decode(encoded)));
    }
    requireUtf8(text, "such a key needs --key-base64");
    return Bytes.utf8(text);
  }

  /// @throws picocli.CommandLine.ParameterException if the arguments are not valid
  final KeyRange range(RangeArguments arguments) {
    return requireValid(() -> arguments.range(this::key));
  }
}
