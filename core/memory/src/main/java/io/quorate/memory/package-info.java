/// The one owner of a server's heap. A [io.quorate.memory.MemoryTable] divides it into
/// [shares][io.quorate.memory.Share], and each share has an [io.quorate.memory.Account]. Whatever
/// holds memory on behalf of clients or data charges an account, or a part of one.
package io.quorate.memory;
