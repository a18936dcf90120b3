package io.quorate.server.members.change;

import io.quorate.protocol.Configuration;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.MemberSteps;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The part of a goal that only adds its new members, as learners.
record NewLearners(MemberDriver.Goal whole) implements MemberDriver.Goal {
  @Override
  public Configuration wantedFor(Configuration current) {
    return MemberSteps.ofVoters(
        current.voters(),
        Stream.concat(current.members().stream(), whole.wantedFor(current).members().stream())
            .distinct()
            .toList());
  }

  @Override
  public void readAgain(Consumer<Optional<MemberDriver.Goal>> reply) {
    whole.readAgain(latest -> reply.accept(latest.map(NewLearners::new)));
  }
}
