/// Connections between the nodes of a cluster. Frames are [io.quorate.bytes.Parcel]s, which this
/// package does not interpret.
///
/// Entry types: [io.quorate.net.NodeLoop], the event loop of a node, and
/// [io.quorate.net.PeerNetwork], which runs on it.
///
/// # Connections
///
/// Each direction between two nodes has its own TCP connection: a node sends on the connections
/// that it dialed and receives on those that it accepted. So no node has to choose between two
/// crossing connections. When a node dials again, the acceptor closes its earlier connection, which
/// may have broken unnoticed. When a peer dials a node that waits before its next attempt, the node
/// dials the peer at once.
///
/// Connections to addresses with TLS begin with a handshake of [io.quorate.net.tls.Tls]. An
/// acceptor that trusts certain authorities requires a certificate signed by one of them and valid
/// for the address of the dialer. A dialer requires one that is valid for the host that it dialed.
/// The handshake below then names the node. With TLS, the acceptor checks that the certificate is
/// valid for a host at which that node is dialed. Without TLS the name is not verified.
///
/// Delivery is at most once and in order per connection, except that frames of one
/// [io.quorate.net.Lane] may overtake those of another. A frame is lost when its connection breaks,
/// when there is none, or when the queue to the peer is full. The sender must be able to send
/// again.
///
/// # Wire format
///
/// All numbers are big-endian. The dialer sends a hello, and the acceptor answers with a welcome or
/// a refusal. All three share an envelope:
///
/// ```
/// magic    u32  0x5152504e, "QRPN"
/// version  u16  2 if the body begins with an introduction, else 1
/// kind     u8   1 hello, 2 welcome, 3 refusal, 4 inquiry, 5 answer, 6 dismissal, 7 join
/// length   u16  of the body, at most 512, but of an answer
/// body     bytes
/// checksum u32  CRC-32C over all of the above
///
/// hello    cluster i64, node i64, incarnation i64 of the dialer; node i64 that it wants to reach;
///          settings, at most 64 bytes of UTF-8
/// welcome  cluster i64, node i64, incarnation i64, settings of the acceptor
/// refusal  code u8 (1 version, 2 cluster, 3 addressee, 4 not admitted, 5 settings); text, at most
///          256 bytes of UTF-8
/// dismissal  cluster i64, node i64, incarnation i64 of the acceptor; then as a refusal
/// inquiry  node i64 of the asker, or 0
/// join     bytes
/// answer   bytes
/// ```
///
/// An introduction is a length u8 and that many bytes of the [io.quorate.net.Admission]. A hello
/// with one is answered by a welcome or a dismissal with one. An acceptor of version 1 refuses it,
/// and the dialer's next hello has none.
///
/// The envelope and the refusal are the same in every version, so that a node can tell one of
/// another version why it refuses the connection. A process that does not know the cluster yet
/// sends an inquiry in place of a hello ([io.quorate.net.InquiryClient]). The acceptor answers and
/// closes the connection. After the welcome the dialer sends frames:
///
/// ```
/// length   u32  of the parcel
/// checksum u32  CRC-32C over the length and the parcel's cover
/// parcel   bytes, as Parcel encodes it
/// ```
///
/// A frame may hold a ping in place of a parcel: a number, u32, which the acceptor sends back. So
/// the dialer measures the round-trip time. The acceptor sends nothing else on this connection.
///
/// # Invariants
///
/// - No frame is received from or sent to a node before [io.quorate.net.Admission] has admitted it.
/// - A length is checked against its limit before memory is allocated, and a checksum before the
///   data that it covers is used.
/// - A violation of the protocol closes the connection and writes one line to the log. It has no
///   other effect.
/// - Memory is bounded: a queue and a frame in each direction for each peer, and a limited number
///   of connections whose handshake is not finished.
/// - Nothing blocks the loop. Host names are resolved on other threads. TLS files are read on the
///   loop, but only after they were replaced.
package io.quorate.net;
