/// Decides who holds, votes in and leads each group. [MemberArea] joins the parts.
///
/// The packages build on each other: `facts` says what is known, `placement` chooses the next step,
/// `change` carries steps out, `health` shows what is wrong, and `join` admits new servers.
@org.jspecify.annotations.NullMarked
package io.quorate.server.members;
