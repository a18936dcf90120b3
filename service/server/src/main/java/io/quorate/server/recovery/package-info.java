/// What follows a loss of data: [QuorumRecovery] continues from one survivor, and
/// [HistoryReplacement] from older copies of the disks.
@org.jspecify.annotations.NullMarked
package io.quorate.server.recovery;
