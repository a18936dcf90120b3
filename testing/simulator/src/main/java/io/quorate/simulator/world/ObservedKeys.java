package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.store.KvStateMachine;
import io.quorate.store.PageMemory;
import io.quorate.store.StoreOptions;
import io.quorate.store.StoreStatus;
import java.io.IOException;

/// Tells observers what happens to the keys of a replica, and checks that it holds no more pages
/// than its accounts allow.
final class ObservedKeys implements KvStateMachine.Listener {
  /// Small enough that all of its files are often written, copied and deleted.
  private static final StoreOptions OPTIONS = new StoreOptions(256, 1024, 4096, 6000, 0);

  private static final MemoryTable ROOMY = MemoryTable.ofHeap(1L << 30);

  /// Only for clusters that begin with the newest formats: at cluster version 0.4, the versions of
  /// one key would soon exceed it.
  private static final MemoryTable TIGHT = ROOMY.with(Share.PAGES, 48 << 10);

  private static final Rule MEMORY_CEILING = new Rule("MemoryCeiling");

  /// One change copies a path in the tree of the keys, and one in the lease index.
  private static final int CHANGE_BYTES = 24 << 10;

  private final MemoryAccounts accounts;
  private final Member member;
  private final long changeBytes;
  private StoreStatus stored = new StoreStatus(0, 0, 0, 0);

  private ObservedKeys(Member member, MemoryTable memory, long changeBytes) {
    this.accounts = new MemoryAccounts(memory);
    this.member = member;
    this.changeBytes = changeBytes;
  }

  static KvStateMachine of(Member member, Settings.Upgrade upgrade, ReplicatedGroup group) {
    MemoryTable memory = upgrade == Settings.Upgrade.AT_START ? TIGHT : ROOMY;
    ObservedKeys observed =
        new ObservedKeys(
            member,
            memory.with(Share.CACHES, group.cacheBytes()),
            CHANGE_BYTES + group.longKeyBytes());
    return new KvStateMachine(OPTIONS, new PageMemory(observed.accounts), observed);
  }

  @Override
  public boolean isSlow(Bytes command) {
    return member.machine().faults().hasLongCommands() && command.crc32c() % 8 == 0;
  }

  @Override
  public void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {
    requireWithin(Share.PAGES, keys.measureChangedPages() - changeBytes);
    member.observers().onApply(member, index, command, result);
  }

  private void requireWithin(Share share, long bytes) {
    if (bytes > accounts.of(share).bytesMax()) {
      throw MEMORY_CEILING.broken(
          "node %s exceeds its account %s by %d bytes"
              .formatted(member.id(), share.word(), bytes - accounts.of(share).bytesMax()));
    }
  }

  @Override
  public void onMaintained(KvStateMachine keys, boolean hasOutcomes) {
    requireWithin(Share.CACHES, accounts.of(Share.CACHES).bytes() - changeBytes);
    if (accounts.of(Share.PAGES).room() < 0) { // measuring at each step would be slow
      requireWithin(Share.PAGES, keys.measureChangedPages() - changeBytes);
    }
    StoreStatus before = stored;
    stored = keys.status();
    if (!stored.equals(before)) {
      member.observers().tell(each -> each.onStored(member, before, stored));
    }
  }

  @Override
  public void onSaved() throws IOException {
    if (member.machine().faults().hasFailingSnapshots()) {
      throw new IOException("simulated failure of the state machine");
    }
  }

  @Override
  public void onLoaded(KvStateMachine keys) {
    requireWithin(Share.PAGES, keys.measureChangedPages() - changeBytes);
    stored = keys.status();
    member.observers().tell(each -> each.onLoaded(member, member.machine().isStarting(), stored));
  }
}
