/// What other modules implement to serve further client protocols from the keyspaces of a server.
package io.quorate.server.port.extension;
