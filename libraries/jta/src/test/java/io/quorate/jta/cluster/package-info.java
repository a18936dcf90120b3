/// The decision log in a cluster.
package io.quorate.jta.cluster;
