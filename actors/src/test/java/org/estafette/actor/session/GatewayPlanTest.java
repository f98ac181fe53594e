package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.training.config.ConfigReader;
import org.junit.jupiter.api.Test;

/** The ports and addresses that {@code --invite} chooses. Nothing is dialled. */
final class GatewayPlanTest {
  private static final List<String> HOME = List.of("192.168.1.10", "100.100.1.2");
  private static final List<String> PUBLIC = List.of("203.0.113.7");

  private static GatewayPlan plan(List<String> machine, int formerPort, String... set) {
    Map<String, String> settings = new HashMap<>(Map.of("gateway.port", "0"));
    for (int i = 0; i < set.length; i += 2) {
      settings.put(set[i], '"' + set[i + 1] + '"');
    }
    return GatewayPlan.of(
        ConfigReader.read(null, settings),
        formerPort,
        Stream.of(machine).flatMap(List::stream).map(InetAddress::ofLiteral).toList());
  }

  @Test
  void shouldOfferAllAddressesAndSayThatTheyArePrivate() {
    GatewayPlan plan = plan(HOME, 0);
    assertThat(plan.describe())
        .isEqualTo("192.168.1.10:" + plan.port() + ", 100.100.1.2:" + plan.port());
    assertThat(plan.clusterHost()).isEqualTo("192.168.1.10");
    assertThat(plan.notes()).singleElement().asString().contains("only private addresses");
    assertThat(plan(List.of(), 0).notes()).singleElement().asString().contains("no other machine");
  }

  @Test
  void shouldOpenTheClusterOnlyWhereTensorsMayTravelUnencrypted() {
    assertThat(plan(PUBLIC, 0).clusterOnLoopback()).isTrue();
    assertThat(plan(PUBLIC, 0, "gateway.direct", "always").clusterHost()).isEqualTo("203.0.113.7");
    assertThat(plan(HOME, 0, "gateway.direct", "never").clusterOnLoopback()).isTrue();
    assertThat(plan(HOME, 0, "gateway.host", "127.0.0.1").clusterOnLoopback()).isTrue();
    assertThat(plan(HOME, 0, "gateway.bind-host", "127.0.0.1").clusterOnLoopback()).isTrue();
    assertThat(plan(HOME, 0, "cluster.host", "100.100.1.2").clusterHost()).isEqualTo("100.100.1.2");
  }

  @Test
  void shouldKeepTheClusterLocalBehindARouterOrProxy() {
    GatewayPlan plan = plan(HOME, 0, "gateway.host", "203.0.113.7:443, https://ml.example/run");
    assertThat(plan.describe()).isEqualTo("203.0.113.7:443, https://ml.example/run");
    assertThat(plan.clusterHost()).isEqualTo("192.168.1.10");
    assertThat(plan.notes()).hasSize(2).allMatch(n -> n.contains("lead to port " + plan.port()));
  }

  @Test
  void shouldInsistOnThePortThatInvitationsName() throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      int port = taken.getLocalPort();
      assertThatThrownBy(() -> plan(HOME, port))
          .isInstanceOf(PortInUseException.class)
          .hasMessageContaining("this run's invitations name it");
      assertThatThrownBy(
              () -> plan(HOME, 0, "gateway.port", "auto", "gateway.host", "127.0.0.1:" + port))
          .hasMessageContaining("port " + port + " for the gateway is in use");
    }
  }
}
