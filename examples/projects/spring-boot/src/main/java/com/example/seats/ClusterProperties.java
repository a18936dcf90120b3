package com.example.seats;

import java.nio.file.Path;
import org.springframework.boot.context.properties.ConfigurationProperties;

/// @param directory holds the data of this node
/// @param self the number of this node, from 1
/// @param members the addresses of all nodes, in the same order on each of them
/// @param found true only at the first start of a new cluster
@ConfigurationProperties("cluster")
record ClusterProperties(Path directory, int self, String[] members, boolean found) {}
