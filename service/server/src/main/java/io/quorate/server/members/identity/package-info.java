/// How a starting server finds its own id ([LocalMember]), and what members tell each other about
/// themselves over the peer port ([ClusterInfo]).
@org.jspecify.annotations.NullMarked
package io.quorate.server.members.identity;
