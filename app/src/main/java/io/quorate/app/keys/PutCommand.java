package io.quorate.app.keys;

import io.quorate.app.StandardStream;
import io.quorate.app.TextFile;
import io.quorate.app.operate.HexId;
import io.quorate.bytes.Bytes;
import io.quorate.client.Written;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate put`.
@Command(
    name = "put",
    header = "Writes a key.",
    description = {
      "",
      "Without VALUE and --file, the value is read from standard input. All its bytes are stored,"
          + " including a line break at the end.",
      ""
    },
    footer = {
      "",
      "Values that begin with '-' are only accepted after '--'.",
      "",
      "Exit codes: 0 success; 1 failed, nothing was written; 3 unknown outcome; 64 invalid command"
          + " line.",
      "",
      "Examples:",
      "  quorate put orders/17 paid",
      "  quorate put photo --file photo.jpg",
      "  date | quorate put last-backup --endpoints 10.0.0.1:2379,10.0.0.2:2379"
    })
public final class PutCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value.")
  private @Nullable String value;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the value from a file; '-' is standard input.")
  private @Nullable String file;

  @Option(
      names = "--if-revision",
      paramLabel = "REVISION",
      description =
          "Write only if the last change of the key was in this revision; 0 if the key must not"
              + " exist. The key keeps its lease.")
  private @Nullable Long expected;

  @Option(
      names = "--lease",
      paramLabel = "ID",
      converter = HexId.class,
      description = "The key is deleted when this lease ends; see 'quorate lease grant'.")
  private long lease = 0;

  @Option(names = "--prev-kv", description = "Print also what the key had before.")
  private boolean previous;

  @Option(names = "--ignore-value", description = "Keep the value, and change only the lease.")
  private boolean keepsValue;

  @Option(names = "--ignore-lease", description = "Keep the lease, and change only the value.")
  private boolean keepsLease;

  @Override
  public Integer call() throws IOException {
    if (expected == null) {
      return write(request(), response -> new Written(response.at("/header/revision").asLong()));
    } else if (lease != 0 || previous || keepsValue || keepsLease) {
      throw usageError("--if-revision is not valid with options of etcdctl");
    }
    Bytes parsedKey = key(key);
    Bytes parsedValue = value();
    long revision = expected;
    return write(
        client -> client.putIfUnchanged(parsedKey, parsedValue, revision),
        (_, out) -> out.println("OK"));
  }

  @Override
  public KeyRequest request() throws IOException {
    if (keepsValue && (value != null || file != null)) {
      throw usageError("a value is not valid with --ignore-value");
    } else if (keepsLease && lease != 0) {
      throw usageError("--lease is not valid with --ignore-lease");
    }
    return new KeyRequest(
        "Put",
        Map.of(
            "key",
            key(key),
            "value",
            keepsValue ? Bytes.EMPTY : value(),
            "lease",
            lease,
            "prev_kv",
            previous,
            "ignore_value",
            keepsValue,
            "ignore_lease",
            keepsLease));
  }

  private Bytes value() throws IOException {
    if (value != null && file != null) {
      throw usageError("VALUE is not valid with --file");
    } else if (value != null) {
      requireUtf8(value, "such a value needs --file or standard input");
      return Bytes.utf8(value);
    }
    String source = file == null ? TextFile.STANDARD_INPUT : file;
    if (source.equals(TextFile.STANDARD_INPUT) && StandardStream.INPUT.isTerminal()) {
      err().println("Type the value. Ctrl-D at the beginning of a line ends it.");
    }
    return Bytes.wrap(TextFile.read(source));
  }
}
