/// Any resource that has an `XAResource`, such as a message broker, by XA's own rules.
///
/// XA has no evidence of how a branch has ended. A decided branch that its resource does not list
/// counts as committed, unless the resource has reported something else.
package io.quorate.jta.xa;
