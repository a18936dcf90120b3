package io.quorate.verify;

import io.quorate.client.ClusterMember;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.workloads.Happening;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Members that leave the cluster, or lose data. Others have copies of these data.
final class MemberFaults {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private MemberFaults() {}

  /// One member leaves, or loses its disk. Then a new one with an empty disk takes its place.
  static Happening replace(FaultTarget target) {
    target.awaitCopies();
    ServerProcess node = target.anyNode();
    long id = FaultTarget.status(node).memberId();
    boolean isLost = target.random().nextBoolean();
    if (isLost) {
      node.kill();
    } else {
      remove(target, node, id);
    }
    return new Happening(
        (isLost ? "%s has lost its disk" : "%s has left the cluster").formatted(node.name()),
        () -> replace(target, node, id));
  }

  private static void replace(FaultTarget target, ServerProcess node, long id) {
    remove(target, node, id);
    node.kill();
    LocalCluster.delete(node.dataFolder());
    change(
        target,
        node,
        "a new member in the place of " + node.name(),
        client -> {
          var _ = client.addMember(List.of(node.peerUrl()));
        },
        members -> members.stream().anyMatch(each -> each.peerUrls().contains(node.peerUrl())));
    target.replacementFor(node).start();
    target.awaitCopies();
  }

  private static void remove(FaultTarget target, ServerProcess node, long id) {
    Predicate<List<ClusterMember>> isRemoved =
        members -> members.stream().noneMatch(each -> each.id() == id);
    change(target, node, "a member to leave", client -> client.removeMember(id), isRemoved);
  }

  /// Requests a change until the members are as wanted. It may be refused for a while, such as
  /// after a restart, and may be made although its client got no answer.
  ///
  /// @param node the one that changes; the others are asked
  private static void change(
      FaultTarget target,
      ServerProcess node,
      String what,
      Consumer<EtcdClient> change,
      Predicate<List<ClusterMember>> isMade) {
    var _ =
        LocalCluster.await(
            what,
            () -> {
              try (EtcdClient client = target.client(target.cluster().others(node), TIMEOUT)) {
                if (!isMade.test(client.members())) {
                  change.accept(client);
                }
                return Optional.of(client.members()).filter(isMade);
              } catch (EtcdException _) {
                return Optional.empty();
              }
            });
  }

  /// A stopped node loses a file, a part of one, or a bit.
  static Happening damage(FaultTarget target) {
    target.awaitCopies();
    ServerProcess node = target.anyNode();
    long id = FaultTarget.status(node).memberId();
    node.kill();
    String what = target.damage(node);
    return new Happening(
        "%s %s".formatted(node.name(), what), () -> startOrReplace(target, node, id));
  }

  /// A running node loses a bit. In the end it restarts, so that it has noticed the damage, if it
  /// ever does, before another node gets some.
  static Happening damageWhileRunning(FaultTarget target) {
    target.awaitCopies();
    ServerProcess node = target.anyNode();
    long id = FaultTarget.status(node).memberId();
    String what =
        LocalCluster.await(
            "a file of " + node.name(), () -> flipAnyBit(node.dataFolder(), target.random()));
    return new Happening(
        "%s %s, while it runs".formatted(node.name(), what),
        () -> {
          node.kill();
          startOrReplace(target, node, id);
        });
  }

  /// Empty if the server has just deleted a file.
  private static Optional<String> flipAnyBit(Path folder, RandomGenerator random) {
    try {
      return Optional.of(flipBit(folder, anyFile(folder, random), random));
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /// A node gets back a copy of its directory from before the fault. It must notice that and stop,
  /// and at its next start rebuild its disk. Earlier builds cannot, so they are only killed.
  static Happening olderVolume(FaultTarget target) {
    if (!target.earlierNodes().isEmpty()) {
      return target.faults().kill();
    }
    target.awaitCopies();
    ServerProcess node = target.anyNode();
    Path copy = node.dataFolder().resolveSibling(node.name() + "-older");
    node.kill();
    copy(node.dataFolder(), copy);
    node.start();
    target.awaitReady();
    return new Happening(
        "%s gets back an older copy of its volume".formatted(node.name()),
        () -> {
          node.kill();
          LocalCluster.delete(node.dataFolder());
          copy(copy, node.dataFolder());
          LocalCluster.delete(copy);
          node.start();
          var _ =
              LocalCluster.await(
                  node.name() + " to notice that its volume is older",
                  () -> Optional.of(node).filter(each -> !each.isAlive()));
          node.start();
          target.awaitReady();
          target.awaitCopies();
        });
  }

  private static void copy(Path from, Path to) {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot copy " + from, e);
    }
  }

  private static Path anyFile(Path folder, RandomGenerator random) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      List<Path> files = all.filter(MemberFaults::hasContent).sorted().toList();
      return files.get(random.nextInt(files.size()));
    }
  }

  static String damageAFile(Path folder, RandomGenerator random) {
    try {
      Path file = anyFile(folder, random);
      String name = folder.relativize(file).toString();
      switch (random.nextInt(4)) {
        case 0 -> {
          Files.delete(file);
          return "has lost the file " + name;
        }
        case 1 -> {
          try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.setLength(random.nextLong(content.length()));
            return "has lost all after byte %d of %s".formatted(content.length(), name);
          }
        }
        default -> {
          return flipBit(folder, file, random);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot damage a file in " + folder, e);
    }
  }

  private static boolean hasContent(Path file) {
    try {
      return Files.isRegularFile(file) && Files.size(file) > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String flipBit(Path folder, Path file, RandomGenerator random) throws IOException {
    try (FileChannel content =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long at = random.nextLong(Math.max(1, content.size()));
      ByteBuffer one = ByteBuffer.allocate(1);
      var _ = content.read(one, at);
      var _ =
          content.write(
              one.put(0, (byte) (one.get(0) ^ (1 << random.nextInt(Byte.SIZE)))).clear(), at);
      return "has a wrong bit in byte %d of %s".formatted(at, folder.relativize(file));
    }
  }

  /// A server may refuse to start with damaged files. Then an operator replaces it.
  private static void startOrReplace(FaultTarget target, ServerProcess node, long id) {
    node.start();
    boolean isReady =
        LocalCluster.await(
            node.name() + " to be ready or to end",
            () ->
                node.isAlive()
                    ? LocalCluster.status(node)
                        .filter(status -> status.knowsLeader())
                        .map(_ -> true)
                    : Optional.of(false));
    if (isReady) {
      target.awaitCopies();
    } else {
      replace(target, node, id);
    }
  }
}
