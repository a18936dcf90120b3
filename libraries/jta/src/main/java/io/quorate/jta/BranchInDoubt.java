package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Instant;
import org.apiguardian.api.API;

/// The part of a transaction in one database that is not finished, or was ended by hand.
///
/// @param id as the database shows it: PostgreSQL in `pg_prepared_xacts`, MariaDB in `XA RECOVER`
/// @param database the name of its data source
/// @param since by the clock of the application
/// @param reason for people
@API(status = STABLE)
public record BranchInDoubt(String id, String database, Instant since, String reason) {}
