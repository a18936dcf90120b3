package io.quorate.jta.database;

import java.time.Duration;

/// @param connections how many connections a data source has at most
/// @param longestWait how long to wait for a connection if all are in use
/// @param answerTimeout how long the database may take to finish a branch
public record PoolOptions(int connections, Duration longestWait, Duration answerTimeout) {}
