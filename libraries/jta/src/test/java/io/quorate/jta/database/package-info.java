/// Real PostgreSQL and MariaDB servers for tests, and connections to them that fail.
package io.quorate.jta.database;
