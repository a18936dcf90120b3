/// `quorate status`: the replicas of each member. `quorate events`: a stream of their events.
package io.quorate.cli.status;
