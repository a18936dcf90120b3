/// gRPC channels: their options, name resolution, and the tokens of users. It uses no type of the
/// client's API.
package io.quorate.client.connection;
