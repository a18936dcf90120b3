/// Runs conversations between engines that are written as text: commands, their effects, and
/// comments. Tests compare the effects with the text; the simulator records the steps for display.
///
/// [io.quorate.protocol.scenario.ScenarioRun] is the entry. `Script` reads the text, `Director`
/// executes the commands, and `World` holds servers, network, disks and the clock. Nothing here
/// depends on a protocol: messages, writes and events are shown by their own `toString`, and
/// engines start from a [io.quorate.protocol.scenario.Disk] that the protocol provides. The server
/// does not use this package.
///
/// [io.quorate.protocol.scenario.Conversation] takes commands one at a time, for a caller that
/// chooses the next one from what has happened.
package io.quorate.protocol.scenario;
