package io.quorate.cli.keys;

import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.bytes.Bytes;
import io.quorate.cli.StandardStream;
import io.quorate.cli.TextFile;
import io.quorate.cli.operate.HexId;
import io.quorate.cli.operate.Messages;
import io.quorate.client.Written;
import java.io.IOException;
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
      return write(
          KVGrpc.getPutMethod(),
          request(),
          response -> new Written(response.getHeader().getRevision()));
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
  public RequestOp operation() throws IOException {
    return RequestOp.newBuilder().setRequestPut(request()).build();
  }

  private PutRequest request() throws IOException {
    if (keepsValue && (value != null || file != null)) {
      throw usageError("a value is not valid with --ignore-value");
    } else if (keepsLease && lease != 0) {
      throw usageError("--lease is not valid with --ignore-lease");
    }
    return PutRequest.newBuilder()
        .setKey(Messages.string(key(key)))
        .setValue(Messages.string(keepsValue ? Bytes.EMPTY : value()))
        .setLease(lease)
        .setPrevKv(previous)
        .setIgnoreValue(keepsValue)
        .setIgnoreLease(keepsLease)
        .build();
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
