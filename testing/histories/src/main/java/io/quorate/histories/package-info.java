/// Reads histories in the formats of Jepsen, Plume and dbcop, and checks them against a model that
/// is given by its name ([io.quorate.histories.HistoryCheck]).
package io.quorate.histories;
