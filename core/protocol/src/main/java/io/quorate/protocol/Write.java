package io.quorate.protocol;

import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.protocol.zab.ZabWrite;

/// What a replica must not lose in a crash.
public sealed interface Write permits RaftWrite, MultiPaxosWrite, PaxosWrite, ZabWrite {}
