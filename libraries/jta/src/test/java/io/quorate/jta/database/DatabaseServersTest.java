package io.quorate.jta.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

@SystemTest
final class DatabaseServersTest {
  private record TestXid(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier)
      implements Xid {}

  private static final Xid XID = new TestXid(1, new byte[] {1}, new byte[] {2});

  @Test
  void a_postgresql_server_keeps_what_it_prepared() throws Exception {
    try (DatabaseServer server = PostgresServer.open()) {
      survivesKillsAndLostAnswers(server);
    }
  }

  @Test
  void a_mariadb_server_keeps_what_it_prepared() throws Exception {
    try (DatabaseServer server = MariaDbServer.open()) {
      survivesKillsAndLostAnswers(server);
    }
  }

  private static void survivesKillsAndLostAnswers(DatabaseServer server) throws Exception {
    server.execute("create table accounts (id int)");
    try (TcpProxy proxy = new TcpProxy(server.port())) {
      XAResource resource = prepareOne(server.dataSource(proxy.port())).getXAResource();
      assertThat(server.prepared()).hasSize(1);
      proxy.beforeNext("COMMIT", proxy::loseAnswers);
      assertThatThrownBy(() -> resource.commit(XID, false)).isInstanceOf(XAException.class);
      LocalCluster.await(
          "the commit whose answer was lost",
          () -> Optional.of(server.prepared()).filter(List::isEmpty));
    }
    XAConnection session = prepareOne(server.dataSource());
    server.endSessions();
    assertThatThrownBy(() -> session.getXAResource().recover(XAResource.TMSTARTRSCAN))
        .isInstanceOf(XAException.class);
    server.kill();
    server.start();
    assertThat(server.prepared()).hasSize(1);
    assertThat(server.execute("select count(*) from accounts")).containsExactly("1");
  }

  private static XAConnection prepareOne(XADataSource source) throws SQLException, XAException {
    XAConnection session = source.getXAConnection();
    XAResource resource = session.getXAResource();
    resource.start(XID, XAResource.TMNOFLAGS);
    session.getConnection().createStatement().execute("insert into accounts values (1)");
    resource.end(XID, XAResource.TMSUCCESS);
    assertThat(resource.prepare(XID)).isEqualTo(XAResource.XA_OK);
    return session;
  }
}
