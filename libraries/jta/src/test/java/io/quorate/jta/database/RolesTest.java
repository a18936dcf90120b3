package io.quorate.jta.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.TransactionId;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Branches of an ordinary user of PostgreSQL who works with the role of a tenant.
@SystemTest
@ParameterizedClass(name = "behind a pooler: {0}")
@ValueSource(booleans = {false, true})
final class RolesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final AtomicLong TRANSACTIONS = new AtomicLong();

  @AutoClose private static PostgresServer server;
  @AutoClose private static PgBouncer pooler;

  @Parameter private boolean isBehindPooler;
  @AutoClose private Database database;

  @BeforeAll
  static void start() throws IOException {
    server = PostgresServer.open();
    server.execute(
        """
        create role tenant; create role stranger; create role app login in role tenant;
        create table t (id int); create table checks (who text);
        grant all on t, checks to tenant, stranger;
        create function note() returns trigger language plpgsql as
          'begin insert into checks values (current_user); return null; end';
        create constraint trigger later after insert on t initially deferred
          for each row execute function note();
        create table ledger (amount int); create table orders (amount int);
        create function book() returns trigger language plpgsql as
          'begin insert into ledger values (1); insert into ledger values (-1); return null; end';
        create function balanced() returns trigger language plpgsql as
          'begin assert (select sum(amount) from ledger) = 0; return null; end';
        create constraint trigger book after insert on orders initially deferred
          for each row execute function book();
        create constraint trigger balanced after insert on ledger initially deferred
          for each row execute function balanced();
        grant all on ledger, orders to tenant
        """);
    pooler = PgBouncer.open(server, "app");
  }

  @BeforeEach
  void open() throws SQLException {
    server.execute("delete from t; delete from checks");
    database =
        Database.open(
            "accounts", DatabaseServer.dataSource(url()), new PoolOptions(1, TIMEOUT, TIMEOUT));
  }

  private String url() {
    return (isBehindPooler ? pooler.url(pooler.port()) : server.url(server.port()))
        .replace("user=postgres", "user=app");
  }

  private static TransactionId next() {
    return new TransactionId(1, 1, TRANSACTIONS.incrementAndGet());
  }

  private DatabaseBranch prepared(String takeRole) throws SQLException {
    DatabaseBranch branch = database.begin(next());
    Connection connection = TransactionalConnection.of(branch);
    try {
      Sql.execute(connection, takeRole);
      Sql.execute(connection, "insert into t values (1)");
      branch.endAndPrepare();
    } catch (SQLException e) {
      branch.close();
      throw e;
    }
    return branch;
  }

  private static BranchId preparedBy(String role) {
    BranchId branch = new BranchId(next(), "accounts");
    server.execute(
        "begin; set local role %s; insert into t values (1); prepare transaction '%s'"
            .formatted(role, branch));
    return branch;
  }

  private void assertFinished(int rows) throws SQLException {
    assertThat(server.prepared()).isEmpty();
    assertThat(server.execute("select who from checks"))
        .isEqualTo(Collections.nCopies(rows, "tenant"));
    assertThat(
            database
                .pool()
                .<Optional<String>>call(
                    session -> Sql.value(session.connection(), "select current_user")))
        .hasValue("app");
    assertThat(
            server.execute("select 1 from pg_locks where locktype = 'advisory' and objsubid = 2"))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set local role tenant",
        "set role tenant",
        "select set_config('role', 'tenant', true)"
      })
  void deferred_triggers_run_as_the_tenant_and_the_branch_is_finished(String takeRole)
      throws SQLException {
    DatabaseBranch branch = prepared(takeRole);

    branch.commit();
    branch.close();

    assertFinished(1);
  }

  @Test
  void recovery_finishes_what_a_tenant_has_prepared() throws SQLException {
    BranchId committed = preparedBy("tenant");
    BranchId rolledBack = preparedBy("tenant");

    database.commit(committed);
    database.rollback(rolledBack);

    assertThatThrownBy(() -> database.commit(committed)).hasMessageContaining("does not exist");
    assertFinished(1);
  }

  @Test
  void a_branch_of_a_foreign_role_stays_prepared() throws SQLException {
    BranchId branch = preparedBy("stranger");

    assertThatThrownBy(() -> database.commit(branch)).hasMessageContaining("permission denied");

    server.execute("rollback prepared '%s'".formatted(branch));
    assertFinished(0);
  }

  @Test
  void checks_stay_deferred_while_a_deferred_trigger_runs() throws SQLException {
    DatabaseBranch branch = prepared("set local role tenant; insert into orders values (1)");
    branch.commit();
    branch.close();

    assertFinished(1);
  }

  @Test
  void nothing_is_prepared_that_could_not_be_finished() throws SQLException {
    database.close();
    database =
        Database.open(
            "accounts",
            DatabaseServer.dataSource(url() + "&preferQueryMode=simple"),
            new PoolOptions(1, TIMEOUT, TIMEOUT));
    if (isBehindPooler) {
      assertThatThrownBy(() -> prepared("set local role tenant"))
          .hasMessageContaining("remove preferQueryMode=simple");
    } else {
      prepared("set local role tenant").commit();
    }

    assertFinished(isBehindPooler ? 0 : 1);
  }
}
