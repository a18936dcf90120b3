/// Records runs for display: conversations between engines, transactions, and simulated clusters.
///
/// A run is a function of a short text. [io.quorate.simulator.recording.Source] is the text,
/// [io.quorate.simulator.recording.Recording] the run as lines of JSON, and
/// [io.quorate.simulator.recording.Library] the scenarios that come with the program.
package io.quorate.simulator.recording;
