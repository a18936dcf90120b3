/// Runs the callbacks of programs outside of the client's event loops.
package io.quorate.client.callback;
