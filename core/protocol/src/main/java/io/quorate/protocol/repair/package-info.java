/// How a replica finds a damaged part of its state on other members, and how all agree that it is
/// lost if none has it. A [io.quorate.protocol.repair.PartSearch] is the side that asks.
///
/// A part counts as lost when every other member has answered that it does not have it either, and
/// this replica has applied all that they had applied by then. So nobody has executed a command
/// with that part which others would have to execute without it:
///
/// | | this member | member 2 | member 3 |
/// | --- | --- | --- | --- |
/// | value of `a` | damaged | damaged | damaged since entry 9 |
/// | entry 8 compares `a` | waits | waits | was executed |
///
/// Member 3 has applied more. If a command waits here, the replica continues with its state.
///
/// *All members are asked twice.* One that lacks the part can get it from another one after it has
/// answered, and that one can lose it before it is asked, for example with its disk. So only
/// answers to requests count that were sent when all members had answered before.
///
/// The first member that takes a part for lost goes on, and has soon applied more than the others.
/// So it tells them from which entry on it has done without the part. A replica that has applied
/// all before does the same.
///
/// *A lost part never comes back.* A restarted replica repeats the commands after its last
/// snapshot, and could get the part again from the one that made it. The disk may also read a
/// damaged part again after a restart. So a member *gives up* a part before it says that it lacks
/// it, or takes it for lost: its newest snapshot covers all that it had applied when it missed the
/// part, and records that the part is missing. For the same reason the answer of a member that is
/// behind does not count: it may still get the part with its log.
///
/// *A part may be under way* while its last holder loses it and all members say that they lack it.
/// So a member that has said so takes nothing from the answers to its earlier requests. It asks
/// again, and says so no more until it has the next answer.
package io.quorate.protocol.repair;
