package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.MalformedCommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Encodes the commands that concern trees, and their results; see [io.quorate.kv.format.KvCodec]
/// and [io.quorate.kv.format.KvResultCodec].
///
/// ```
/// attach   = session, whether it is new, password, seconds to live
/// change   = session, attachment, time, identities, requests
/// unused   = nodes: each a path and a zxid
/// restore  = root, time, bump (u32), restored nodes, deleted paths
/// restored = path, whether it keeps its data, data, permissions, mode, time to live, created time,
///            version, version of the permissions, children created (u32)
/// identity = scheme, id
/// request  = operations: each a kind, a path and
///   create   = mode, time to live, data, permissions
///   delete   = version
///   set data = version, data
///   set acl  = version, permissions
///   check    = version
/// data     = 0, or 1 and bytes
/// permissions = list of: set, scheme, id
///
/// result of a change = revision, answers: each a zxid and results: each a kind and
///   created  = path, stat
///   changed  = stat
///   done     = nothing
///   failed   = -code
/// ```
///
/// Sessions are fixed numbers of 64 bits, versions of 32 bits. Lists begin with a count. The
/// numbers of modes are those of ZooKeeper's flags.
public final class TreeCodec {
  private static final int CREATE = 1;
  private static final int DELETE = 2;
  private static final int SET_DATA = 3;
  private static final int SET_ACL = 4;
  private static final int CHECK = 5;

  private static final int CREATED = 1;
  private static final int CHANGED = 2;
  private static final int DONE = 3;
  private static final int FAILED = 4;

  private static final List<TreeChange.Mode> MODES = List.of(TreeChange.Mode.values());

  /// Reads one element of a list.
  private interface Reader<T, E extends Exception> {
    T read(Decoder<E> in) throws E;
  }

  private TreeCodec() {}

  // ---- commands

  public static void write(Command.AttachTreeSession attach, Encoder out) {
    out.u64(attach.session())
        .flag(attach.isNew())
        .bytes(attach.password())
        .varint(attach.ttlSeconds());
  }

  public static Command.AttachTreeSession readAttach(Decoder<MalformedCommandException> in) {
    long session = in.u64();
    boolean isNew = in.flag();
    return new Command.AttachTreeSession(session, in.bytes(), in.varint(), isNew);
  }

  public static void write(Command.ChangeTree change, Encoder out) {
    out.u64(change.session()).varint(change.attachment()).varint(change.time());
    write(
        change.identities(),
        (identity, to) -> write(identity.id(), write(identity.scheme(), to)),
        out);
    write(change.requests(), TreeCodec::write, out);
  }

  public static Command.ChangeTree readChange(
      Decoder<MalformedCommandException> in, boolean hasQuotas) {
    return new Command.ChangeTree(
        in.u64(),
        in.varint(),
        in.varint(),
        readList(in, each -> new Identity(readText(each), readText(each))),
        readList(in, each -> new TreeRequest(readList(each, TreeCodec::readOperation))),
        hasQuotas);
  }

  public static void write(Command.DeleteUnusedNodes unused, Encoder out) {
    write(unused.nodes(), (node, to) -> write(node.path(), to).varint(node.zxid()), out);
  }

  public static Command.DeleteUnusedNodes readUnused(Decoder<MalformedCommandException> in) {
    return new Command.DeleteUnusedNodes(
        readList(in, each -> new UnusedNode(readText(each), each.varint())));
  }

  public static void write(Command.RestoreNodes restore, Encoder out) {
    write(restore.root(), out).varint(restore.time()).u32(restore.bump());
    write(restore.nodes(), TreeCodec::write, out);
    write(restore.deletions(), (path, to) -> write(path, to), out);
  }

  public static Command.RestoreNodes readRestore(Decoder<MalformedCommandException> in) {
    return new Command.RestoreNodes(
        readRoot(in),
        in.varint(),
        in.u32(),
        readList(in, TreeCodec::readRestored),
        readList(in, TreeCodec::readText));
  }

  private static String readRoot(Decoder<MalformedCommandException> in) {
    String root = readText(in);
    try {
      return new Subtree(root).root();
    } catch (IllegalArgumentException _) {
      throw in.malformed("invalid root of a subtree");
    }
  }

  private static void write(RestoredNode node, Encoder out) {
    write(node.path(), out).flag(node.keepsData());
    write(node.data(), out);
    writeAcl(node.acl(), out);
    out.u8(MODES.indexOf(node.mode())).varint(node.ttlMillis()).varint(node.createdTime());
    NodeCounters floor = node.floor();
    out.u32(floor.version()).u32(floor.aclVersion()).u32(floor.childrenCreated());
  }

  private static RestoredNode readRestored(Decoder<MalformedCommandException> in) {
    return new RestoredNode(
        readText(in),
        in.flag(),
        readData(in),
        readAcl(in),
        readMode(in),
        in.varint(),
        in.varint(),
        new NodeCounters(in.u32(), in.u32(), in.u32()));
  }

  private static TreeChange.Mode readMode(Decoder<MalformedCommandException> in) {
    int mode = in.u8();
    if (mode >= MODES.size()) {
      throw in.malformed("unknown mode %d".formatted(mode));
    }
    return MODES.get(mode);
  }

  private static void write(TreeRequest request, Encoder out) {
    write(request.changes(), TreeCodec::write, out);
  }

  private static void write(TreeChange operation, Encoder out) {
    switch (operation) {
      case TreeChange.Create(var path, var data, var acl, var mode, var ttl) -> {
        write(path, out.u8(CREATE)).u8(MODES.indexOf(mode)).varint(ttl);
        write(data, out);
        writeAcl(acl, out);
      }
      case TreeChange.Delete(var path, var version) -> write(path, out.u8(DELETE)).u32(version);
      case TreeChange.SetData(var path, var data, var version) -> {
        write(path, out.u8(SET_DATA)).u32(version);
        write(data, out);
      }
      case TreeChange.SetAcl(var path, var acl, var version) -> {
        write(path, out.u8(SET_ACL)).u32(version);
        writeAcl(acl, out);
      }
      case TreeChange.Check(var path, var version) -> write(path, out.u8(CHECK)).u32(version);
    }
  }

  private static TreeChange readOperation(Decoder<MalformedCommandException> in) {
    int kind = in.u8();
    String path = readText(in);
    return switch (kind) {
      case CREATE -> {
        TreeChange.Mode mode = readMode(in);
        long ttl = in.varint();
        yield new TreeChange.Create(path, readData(in), readAcl(in), mode, ttl);
      }
      case DELETE -> new TreeChange.Delete(path, in.u32());
      case SET_DATA -> {
        int version = in.u32();
        yield new TreeChange.SetData(path, readData(in), version);
      }
      case SET_ACL -> {
        int version = in.u32();
        yield new TreeChange.SetAcl(path, readAcl(in), version);
      }
      case CHECK -> new TreeChange.Check(path, in.u32());
      default -> throw in.malformed("unknown kind of operation %d".formatted(kind));
    };
  }

  // ---- permissions and data

  static void writeAcl(List<Acl> acl, Encoder out) {
    write(
        acl,
        (each, to) ->
            write(
                each.id(),
                write(each.scheme(), to.varint(Integer.toUnsignedLong(each.permissions())))),
        out);
  }

  static <E extends Exception> List<Acl> readAcl(Decoder<E> in) throws E {
    return readList(in, each -> new Acl((int) each.varint(), readText(each), readText(each)));
  }

  private static void write(Optional<Bytes> data, Encoder out) {
    out.flag(data.isPresent());
    data.ifPresent(out::bytes);
  }

  private static <E extends Exception> Optional<Bytes> readData(Decoder<E> in) throws E {
    return in.flag() ? Optional.of(in.bytes()) : Optional.empty();
  }

  private static Encoder write(String text, Encoder out) {
    return out.bytes(Bytes.utf8(text));
  }

  private static <E extends Exception> String readText(Decoder<E> in) throws E {
    return in.bytes().toUtf8();
  }

  private static <T> void write(List<T> elements, BiConsumer<T, Encoder> writer, Encoder out) {
    out.varint(elements.size());
    elements.forEach(each -> writer.accept(each, out));
  }

  private static <T, E extends Exception> List<T> readList(Decoder<E> in, Reader<T, E> reader)
      throws E {
    int count = in.varintCount();
    List<T> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(reader.read(in));
    }
    return elements;
  }

  // ---- results

  public static long size(KvResponse.ChangeTree change) {
    Encoder out = new Encoder();
    write(change, out);
    return out.size();
  }

  public static void write(KvResponse.ChangeTree change, Encoder out) {
    out.varint(change.revision());
    write(change.answers(), TreeCodec::write, out);
  }

  public static KvResponse.ChangeTree readAnswers(Decoder<IllegalArgumentException> in) {
    return new KvResponse.ChangeTree(
        in.varint(),
        readList(in, each -> new TreeAnswer(each.varint(), readList(each, TreeCodec::readResult))));
  }

  private static void write(TreeAnswer answer, Encoder out) {
    out.varint(answer.zxid());
    write(answer.results(), TreeCodec::write, out);
  }

  private static void write(TreeResult result, Encoder out) {
    switch (result) {
      case TreeResult.Created(var path, var stat) -> write(stat, write(path, out.u8(CREATED)));
      case TreeResult.Changed(var stat) -> write(stat, out.u8(CHANGED));
      case TreeResult.Done() -> out.u8(DONE);
      case TreeResult.Failed(var error) -> out.u8(FAILED).u8(-error.code());
    }
  }

  private static TreeResult readResult(Decoder<IllegalArgumentException> in) {
    int kind = in.u8();
    return switch (kind) {
      case CREATED -> new TreeResult.Created(readText(in), readStat(in));
      case CHANGED -> new TreeResult.Changed(readStat(in));
      case DONE -> new TreeResult.Done();
      case FAILED -> {
        int code = -in.u8();
        yield new TreeResult.Failed(
            TreeError.of(code).orElseThrow(() -> in.malformed("unknown error %d".formatted(code))));
      }
      default -> throw in.malformed("unknown kind of result %d".formatted(kind));
    };
  }

  private static void write(NodeStat stat, Encoder out) {
    out.varint(stat.createdZxid())
        .varint(stat.modifiedZxid())
        .varint(stat.createdTime())
        .varint(stat.modifiedTime())
        .u32(stat.version())
        .u32(stat.childrenVersion())
        .u32(stat.aclVersion())
        .u64(stat.ephemeralOwner())
        .u32(stat.dataLength())
        .u32(stat.childCount())
        .varint(stat.childrenZxid());
  }

  private static NodeStat readStat(Decoder<IllegalArgumentException> in) {
    return new NodeStat(
        in.varint(),
        in.varint(),
        in.varint(),
        in.varint(),
        in.u32(),
        in.u32(),
        in.u32(),
        in.u64(),
        in.u32(),
        in.u32(),
        in.varint());
  }
}
