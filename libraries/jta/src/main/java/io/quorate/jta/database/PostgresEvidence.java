package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;

/// The transaction id of a branch, and what tells whether a server means the same transaction by
/// it.
///
/// | since the branch has worked | the id is the same transaction |
/// | --- | --- |
/// | the server has crashed | if it was prepared. Ids that had not reached the disk are used again |
/// | a standby was promoted | if the standby had replayed the writes of the branch |
/// | nothing, but this is a copy of the server | never. It has another start and another address |
///
/// The text is `ID/SYSTEM/TIMELINE/CRASH:START:ADDRESS POSITION`. Release 0.3 wrote and reads it up
/// to the first colon.
///
/// @param position in the write-ahead log, after the writes of the branch
record PostgresEvidence(long id, Server server, long position) {
  /// Both functions keep their value after a promotion, until the server is restarted. After a
  /// crash only the second one has a value, which is not where the timeline has forked.
  private static final String FORK =
      "select pg_last_wal_replay_lsn() - '0/0' where pg_last_wal_receive_lsn() is not null";

  /// @param crash when the statistics were reset, which a crash does
  /// @param start when the server was started; empty in the evidence of earlier releases
  /// @param address a hash of the URL by which it was reached
  record Server(String system, long timeline, String crash, String start, String address) {
    static final String QUERY =
        "select system_identifier || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8)"
            + " || '/' || extract(epoch from stats_reset) || ':' || extract(epoch from pg_postmaster_start_time())"
            + " from pg_control_system(), pg_stat_bgwriter";

    static Server of(Connection connection) throws SQLException {
      return of(connection, Sql.value(connection, QUERY).orElseThrow());
    }

    /// @param result of [#QUERY] on this connection
    static Server of(Connection connection, String result) throws SQLException {
      return parse(result + ":" + Integer.toHexString(Sql.address(connection).hashCode()));
    }

    static Server parse(String text) {
      String[] parts = (text + "::").split("[/:]", -1);
      return new Server(parts[0], Long.parseLong(parts[1], 16), parts[2], parts[3], parts[4]);
    }

    boolean isSameMachineAs(Server now) {
      return start.isEmpty() || start.equals(now.start) || address.equals(now.address);
    }

    @Override
    public String toString() {
      return system
          + "/"
          + HexFormat.of().withUpperCase().toHexDigits((int) timeline)
          + "/"
          + crash
          + ":"
          + start
          + ":"
          + address;
    }
  }

  /// @param server the text of a [Server]
  /// @param position as PostgreSQL prints it: two hexadecimal halves with a slash between them
  static String text(String id, String server, String position) {
    int slash = position.indexOf('/');
    long high = Long.parseLong(position, 0, slash, 16);
    long low = Long.parseLong(position, slash + 1, position.length(), 16);
    return id + "/" + server + " " + (high << Integer.SIZE | low);
  }

  static PostgresEvidence parse(String text) {
    String[] parts = text.split(" ", 2);
    int slash = parts[0].indexOf('/');
    return new PostgresEvidence(
        Long.parseLong(parts[0].substring(0, slash)),
        Server.parse(parts[0].substring(slash + 1)),
        parts.length > 1 ? Long.parseLong(parts[1]) : Long.MAX_VALUE);
  }

  /// Whether the server of a connection can tell how the transaction has ended.
  boolean isValidAt(Connection connection, boolean wasPrepared) throws SQLException {
    Server now = Server.of(connection);
    if (!server.system.equals(now.system)) {
      return false;
    } else if (now.timeline == server.timeline) {
      return server.isSameMachineAs(now) && (wasPrepared || server.crash.equals(now.crash));
    }
    return now.timeline == server.timeline + 1
        && Sql.value(connection, FORK).filter(fork -> Long.parseLong(fork) >= position).isPresent();
  }
}
