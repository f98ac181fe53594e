package org.estafette.topology.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.TestMatrices;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdvisorTest {
  private static final GraphRequirements GOSSIP = new GraphRequirements.Averaging(-1);
  private static final GraphRequirements D2 = new GraphRequirements.Averaging(-1.0 / 3);
  private static final GraphRequirements EXACT_DIFFUSION =
      new GraphRequirements.Averaging(Double.NEGATIVE_INFINITY);
  private static final GraphRequirements RELAY = new GraphRequirements.Tree();
  private static final GraphRequirements RELAY_GRAD = new GraphRequirements.Tree(1, 4);

  private static Graph graph(String kind, int n) {
    return Topologies.named(kind, n, TopologyOptions.defaults());
  }

  private static Advice judge(GraphRequirements needs, String kind, int n) {
    return Advisor.judge(Plan.of(needs, graph(kind, n)));
  }

  @ParameterizedTest
  @CsvSource({"ring,16", "torus,16", "hypercube,32", "social,32", "binary-tree,32"})
  void shouldRefuseD2WhereItDivergesAndSayWhatWorks(String kind, int n) {
    Advice advice = judge(D2, kind, n);
    assertThat(advice).isInstanceOf(Advice.Refused.class);
    assertThat(advice.toString())
        .startsWith("refused: it diverges if λ_min ≤ -0.3333")
        .contains("(W + I) / 2")
        .contains("exact-diffusion");
    assertThat(judge(EXACT_DIFFUSION, kind, n)).isEqualTo(new Advice.Ok());
    assertThat(judge(GOSSIP, kind, n)).isEqualTo(new Advice.Ok());
    Graph graph = graph(kind, n);
    Plan lazy = new Plan(D2, graph, MixingMatrix.metropolisHastings(graph).lazy());
    assertThat(Advisor.judge(lazy)).isEqualTo(new Advice.Ok());
  }

  @Test
  void shouldAllowD2OnAnEvenRingWithSmallerWeights() {
    Graph ring = graph("ring", 16);
    Plan plan = new Plan(D2, ring, MixingMatrix.edgeWeight(ring, 1.0 / 3 - 0.01));
    assertThat(Advisor.judge(plan)).isEqualTo(new Advice.Ok());
    Plan exact = new Plan(D2, ring, MixingMatrix.edgeWeight(ring, 1.0 / 3));
    assertThat(Advisor.judge(exact)).isInstanceOf(Advice.Refused.class);
  }

  @Test
  void shouldWarnOfD2NearItsLimit() {
    assertThat(judge(D2, "chain", 32)).isInstanceOf(Advice.Warning.class);
    assertThat(judge(D2, "chain", 8)).isEqualTo(new Advice.Ok());
    assertThat(judge(D2, "complete", 8)).isEqualTo(new Advice.Ok());
  }

  @Test
  void shouldRecommendASpanningTreeForRelays() {
    Advice advice = judge(RELAY, "ring", 8);
    assertThat(advice).isInstanceOf(Advice.Refused.class);
    assertThat(advice.toString()).contains("expected 7 edges").contains("spanning tree");
    assertThat(judge(RELAY, "chain", 8)).isEqualTo(new Advice.Ok());
    assertThat(judge(RELAY_GRAD, "star", 32)).isEqualTo(new Advice.Ok());
    assertThat(judge(RELAY_GRAD, "chain", 32).toString())
        .startsWith("warning")
        .contains("τ_max=30");
  }

  @Test
  void shouldRefuseD2OnEvenRings() {
    for (int n = 4; n <= 64; n += 2) {
      assertThat(judge(D2, "ring", n)).as("n=" + n).isInstanceOf(Advice.Refused.class);
    }
    assertThat(judge(D2, "ring", 9)).isNotInstanceOf(Advice.Refused.class);
    assertThat(judge(D2, "star", 32)).isNotInstanceOf(Advice.Refused.class);
  }

  @Test
  void shouldRefuseADisconnectedGraphUnlessTheMethodHasItsOwn() {
    Graph parts = Graph.of(4, List.of(new Edge(0, 1), new Edge(2, 3)));
    for (GraphRequirements needs : List.of(GOSSIP, D2, RELAY, new GraphRequirements.Connection())) {
      Advice advice = Advisor.judge(Plan.of(needs, parts));
      assertThat(advice).isInstanceOf(Advice.Refused.class);
      assertThat(advice.toString()).contains("2 parts").contains("[0, 1], [2, 3]");
    }
    assertThat(Advisor.judge(Plan.of(new GraphRequirements.OwnGraph("ring"), parts)))
        .isEqualTo(new Advice.Ok());
  }

  @Test
  void shouldCheckTheWeightsOfGossip() {
    Graph star = graph("star", 5);
    Plan drifting = new Plan(GOSSIP, graph("chain", 2), TestMatrices.pair(0.5, 0.5, 0.25, 0.75));
    assertThat(Advisor.judge(drifting)).isInstanceOf(Advice.Warning.class);
    Plan losing =
        new Plan(
            GOSSIP,
            star,
            MixingMatrix.columnStochastic(org.estafette.topology.DirectedGraph.of(star)));
    assertThat(Advisor.judge(losing)).isInstanceOf(Advice.Refused.class);
    Graph pair = graph("chain", 2);
    Plan swapping = new Plan(GOSSIP, pair, TestMatrices.pair(0, 1, 1, 0));
    assertThat(Advisor.judge(swapping).toString()).contains("never reaches consensus");
    assertThatThrownBy(() -> new Plan(GOSSIP, star, swapping.mixing()))
        .hasMessageContaining("expected n=5");
  }
}
