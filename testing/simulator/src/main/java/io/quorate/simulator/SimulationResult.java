package io.quorate.simulator;

import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.workload.ClientOperation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of a run.
///
/// @param hash a hash over all events; two runs of one scenario have the same
/// @param events the number of events
/// @param simulated the virtual time that has passed
/// @param requests the number of requests that have ended
/// @param outcomes how often requests ended with each outcome
/// @param reached how often each probe was reached
/// @param quorumLoss why the cluster could not recover, if too many disks were lost
/// @param failure why the run has failed, if it has
/// @param wrongAnswers the requests that break a consistency model, if that is the failure
/// @param trace the recorded events
public record SimulationResult(
    Scenario scenario,
    long hash,
    long events,
    Duration simulated,
    long requests,
    Map<String, Long> outcomes,
    Map<Probe, Long> reached,
    Optional<String> quorumLoss,
    Optional<Failure> failure,
    List<ClientOperation> wrongAnswers,
    List<TraceEvent> trace) {}
