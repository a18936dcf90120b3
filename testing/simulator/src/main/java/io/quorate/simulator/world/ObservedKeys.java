package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.store.KvStateMachine;
import io.quorate.store.PageCache;
import io.quorate.store.StoreOptions;
import io.quorate.store.StoreStatus;

/// Tells observers what happens to the keys of a replica.
final class ObservedKeys implements KvStateMachine.Listener {
  /// Small enough that all of its files are often written, copied and deleted.
  private static final StoreOptions OPTIONS = new StoreOptions(256, 1024, 4096, 6000, 0);

  private final Member member;
  private StoreStatus stored = new StoreStatus(0, 0, 0, 0);

  private ObservedKeys(Member member) {
    this.member = member;
  }

  static KvStateMachine of(Member member) {
    return new KvStateMachine(OPTIONS, new PageCache(4096, 2000), new ObservedKeys(member));
  }

  @Override
  public boolean isSlow(Bytes command) {
    return member.machine().hasLongCommands() && command.crc32c() % 8 == 0;
  }

  @Override
  public void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {
    member.observers().onApply(member, index, command, result);
  }

  @Override
  public void onMaintained(KvStateMachine keys, boolean hasOutcomes) {
    StoreStatus before = stored;
    stored = keys.status();
    if (!stored.equals(before)) {
      member.observers().tell(each -> each.onStored(member, before, stored));
    }
  }

  @Override
  public void onLoaded(KvStateMachine keys) {
    stored = keys.status();
    member.observers().tell(each -> each.onLoaded(member, member.machine().isStarting(), stored));
  }
}
