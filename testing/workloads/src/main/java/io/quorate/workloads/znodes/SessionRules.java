package io.quorate.workloads.znodes;

/// The rules of ZooKeeper's sessions, and where clients report on them. Thread-safe.
interface SessionRules {
  String IN_ORDER_AND_ONCE = "RequestsTakeEffectInOrderAndOnce";
  String EVENTS_FIRST = "EventsPrecedeTheirState";
  String NEVER_BACKWARDS = "ClientsNeverGoBackwards";
  String HEARD_SESSIONS_LIVE = "HeardSessionsLive";
  String CLIENTS_ARE_SERVED = "ClientsAreServed";
  String WELL_FORMED = "AnswersMatchRequests";
  String ZXIDS_GROW = "ZxidsOnlyGrow";
  String EPHEMERALS_STAY = "EphemeralNodesOutliveNoRequest";
  String EPHEMERALS_END = "EphemeralNodesEndWithTheirSession";

  void countResponse();

  /// Records a violation unless the rule holds. The client continues.
  void require(String rule, boolean holds, String format, Object... values);
}
