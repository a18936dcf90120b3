/// The decision log as a few keys of a Quorate or etcd cluster.
///
/// | key under `quorate/transactions/` | |
/// | --- | --- |
/// | `log` | the random id of the log, and the history of its data |
/// | `owner/ID` | exists while this owner may decide; has its lease |
/// | `batches/ID` | its version counts the owner's batches of decisions |
/// | `refusal/ID/NUMBER` | there will be no decision for this transaction; has the owner's lease |
/// | `decision/ID/NUMBER` | a committed transaction with branches that are not known to be committed |
package io.quorate.jta.cluster;
