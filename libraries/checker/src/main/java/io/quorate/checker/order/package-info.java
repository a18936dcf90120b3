/// Models that require one legal order of all operations, and the searches for it.
///
/// [io.quorate.checker.order.Linearizable] requires an order that respects real time,
/// [io.quorate.checker.order.Sequential] one that keeps the order of each process. Both use
/// `WingGongSearch`, which knows nothing about the object but its specification. Registers have a
/// search of their own, `RegisterSearch`, which is faster by orders of magnitude. `Shrinker` makes
/// counter-examples small.
package io.quorate.checker.order;
