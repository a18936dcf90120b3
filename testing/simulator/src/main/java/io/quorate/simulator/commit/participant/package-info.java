/// What the participants of the simulated commit protocols have in common. A participant asks the
/// resource that does its work through a [Branch].
package io.quorate.simulator.commit.participant;
