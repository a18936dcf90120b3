/// A real Kubernetes on one machine, for tests of what `deploy` installs. The entry is
/// [KubernetesCluster]. The scripts in `src/test/kubernetes` create its namespaces and start its
/// programs.
@org.jspecify.annotations.NullMarked
package io.quorate.app.kubernetes;
