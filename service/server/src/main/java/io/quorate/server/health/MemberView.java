package io.quorate.server.health;

import io.quorate.protocol.NodeId;

/// A member, as the observer of a [ClusterView] sees it.
///
/// @param name the id in hexadecimal digits if it has none yet
/// @param zone empty if it shares a zone with no other

record MemberView(
    NodeId id,
    String name,
    String zone,
    boolean isLearner,
    boolean isDraining,
    Contact contact,
    MemberHealth health) {

  enum Contact {
    ANSWERS,
    /// It runs release 0.5, which names only its keyspaces, their voters, and those that it leads.
    ANSWERS_BRIEFLY,
    /// It has last run a release before 0.5, which answers no poll.
    CANNOT_BE_ASKED,
    SILENT,
    NEVER_STARTED
  }

  boolean answers() {
    return contact == Contact.ANSWERS || contact == Contact.ANSWERS_BRIEFLY;
  }

  boolean isDown() {
    return contact == Contact.SILENT || contact == Contact.NEVER_STARTED;
  }
}
