/// The methods that clients call: etcd's, Quorate's own, backups and archives. [ServiceArea] lists
/// them.
@org.jspecify.annotations.NullMarked
package io.quorate.server.service;
