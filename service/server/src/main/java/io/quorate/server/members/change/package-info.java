/// Changes members: [Membership] those of the cluster, and [GroupDriver] those of each group.
@org.jspecify.annotations.NullMarked
package io.quorate.server.members.change;
