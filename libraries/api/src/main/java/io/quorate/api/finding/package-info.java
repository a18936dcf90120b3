/// Quorate's service that reports the health of a cluster.
package io.quorate.api.finding;
