/// What monitoring programs read: four-letter words, HTTP pages and metrics.
package io.quorate.zookeeper.status;
