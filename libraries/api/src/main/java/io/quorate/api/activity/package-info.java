/// Quorate's service that reports what the clients of a member are doing.
package io.quorate.api.activity;
