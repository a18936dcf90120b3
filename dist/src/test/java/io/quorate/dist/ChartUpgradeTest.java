package io.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// What the chart renders over an installed release.
@SystemTest
class ChartUpgradeTest {
  private static final String HOOK = "/metadata/annotations/helm.sh~1hook";

  @Test
  void more_members_and_tenants_change_no_secret_and_no_pod() throws IOException {
    Manifests before = Helm.render("tenants: [name: a]");
    Manifests after = upgrade(before, "{replicas: 5, tenants: [name: a, name: b]}");
    assertThat(after.all("Secret")).hasSize(7).containsAll(before.all("Secret"));
    assertThat(after.serverPod()).isEqualTo(before.serverPod());
  }

  @Test
  void a_renewal_keeps_only_the_cas_and_the_pods() throws IOException {
    Manifests before = Helm.render("tenants: [name: a]");
    Manifests after = upgrade(before, "{tenants: [name: a], tls: {renewal: 1}}");
    assertThat(after.all("Secret"))
        .filteredOn(
            each -> each.get("data").equals(before.get("Secret", Manifests.name(each)).get("data")))
        .map(Manifests::name)
        .containsOnly("quorate-ca", "quorate-peer-ca");
    assertThat(after.serverPod()).isEqualTo(before.serverPod());
  }

  @Test
  void only_another_number_of_members_needs_a_working_cluster() throws IOException {
    Manifests five = Helm.render("replicas: 5");
    assertThat(hook(upgrade(five, "replicas: 5"))).isEqualTo("pre-rollback");
    Manifests three = upgrade(five, "replicas: 3");
    assertThat(hook(three)).isEqualTo("pre-upgrade,pre-rollback");
    JsonNode job = three.get("Job", "quorate-members");
    assertThat(job.findValue("command").toString())
        .contains(
            "apply quorate-0 quorate-1 quorate-2 --wait 30m ", "delete-claims --namespace store")
        .as("only the claims of drained members are deleted")
        .doesNotContain("data-quorate-3");
    assertThat(three.get("Role", "quorate-members").findValue("resourceNames"))
        .map(JsonNode::asString)
        .contains("data-quorate-3", "data-quorate-49")
        .doesNotContain("data-quorate-2");

    assertThat(hook(upgrade(five.with(job), "replicas: 5")))
        .as("taking back an unfinished change")
        .contains("pre-upgrade");
  }

  @Test
  void a_stopped_cluster_keeps_its_members_and_starts_with_all() throws IOException {
    Manifests stopped = upgrade(Helm.render("replicas: 5"), "{replicas: 0, tenants: [name: a]}");
    assertThat(stopped.all("Job")).isEmpty();
    assertThat(Helm.over(stopped, "replicas: 3").output()).contains("start it with replicas=5");
    assertThat(Helm.over(stopped, "replicas: 7").output()).contains("start it with replicas=5");
    assertThat(hook(upgrade(stopped, "replicas: 5"))).isEqualTo("pre-rollback");
  }

  @Test
  void an_installation_must_use_all_volumes_of_an_earlier_one() throws IOException {
    Manifests left =
        Manifests.parse(
            "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-quorate-4}}");
    assertThat(Helm.over(left, "{}").output()).contains("start it with replicas=5");
    assertThat(Helm.over(left, "{replicas: 5, restore: {claim: a, file: b}}").output())
        .contains("restore.file would be ignored");
  }

  @Test
  void a_new_member_does_not_get_the_volume_of_a_removed_one() throws IOException {
    Manifests left =
        Helm.render("{}")
            .with(
                Manifests.parse(
                        "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-quorate-4}}")
                    .objects()
                    .getFirst());
    assertThat(Helm.over(left, "replicas: 4").exitCode()).isZero();
    assertThat(Helm.over(left, "replicas: 5").output())
        .contains("data-quorate-4 belongs to a removed member");
  }

  @Test
  void tls_cannot_be_turned_off() throws IOException {
    assertThat(
            Helm.over(Helm.render("{}"), "{tls: {enabled: false}, auth: {enabled: false}}")
                .output())
        .contains("tls.enabled cannot change");
  }

  private static String hook(Manifests release) {
    return release.get("Job", "quorate-members").at(HOOK).asString();
  }

  private static Manifests upgrade(Manifests installed, String values) throws IOException {
    Child.Result result = Helm.over(installed, values);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return Manifests.parse(result.output());
  }
}
