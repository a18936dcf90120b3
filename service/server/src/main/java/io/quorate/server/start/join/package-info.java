/// `--initial-cluster-state=auto`. A server without data is an `Applicant`: it draws an id, and
/// sends a `JoinRequest` to its peers until their answers let it found the cluster or join it.
/// Members answer with their `JoinService`. Both run in the simulator; `AutoStart` gives the
/// applicant its sockets and its file.
///
/// An id belongs to one disk, and is never handed to another one.
package io.quorate.server.start.join;
