package org.estafette.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TopologiesTest {
  private static Graph named(String kind, int n) {
    return Topologies.named(kind, n, TopologyOptions.defaults());
  }

  private static Graph torus(int n, int rows) {
    return Topologies.named("torus", n, new TopologyOptions(0, 0, 0, rows, 0, List.of()));
  }

  private static Graph regular(int n, int degree, long seed) {
    return Topologies.named(
        "random-regular", n, new TopologyOptions(seed, degree, 0, 0, 0, List.of()));
  }

  private static Graph erdosRenyi(int n, double probability, long seed) {
    return Topologies.named(
        "erdos-renyi", n, new TopologyOptions(seed, 0, probability, 0, 0, List.of()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 12, 17, 32, 100})
  void shouldBuildConnectedGraphsOfEverySize(int n) {
    for (String kind : List.of("chain", "ring", "star", "complete", "binary-tree", "three-tree")) {
      assertThat(named(kind, n).connected()).as(kind).isTrue();
      assertThat(named(kind, n).size()).as(kind).isEqualTo(n);
    }
    for (String kind : List.of("reversed-binary-tree", "two-cliques", "exponential")) {
      assertThat(named(kind, n).connected()).as(kind).isTrue();
    }
    for (String tree : List.of("chain", "star", "binary-tree", "reversed-binary-tree")) {
      assertThat(named(tree, n).isTree()).as(tree).isTrue();
    }
    assertThat(named("three-tree", n).maxDegree()).isLessThanOrEqualTo(3);
  }

  @Test
  void shouldNameTheNearestKind() {
    assertThatThrownBy(() -> named("hypercub", 8)).hasMessageContaining("did you mean hypercube?");
    assertThatThrownBy(() -> named("fully-conected", 8))
        .hasMessageContaining("did you mean complete?")
        .hasMessageContaining("expected one of chain, ring");
    assertThat(named("Fully_Connected", 4)).isEqualTo(named("complete", 4));
  }

  @Test
  void shouldSayWhichSizesAKindHas() {
    assertThatThrownBy(() -> named("hypercube", 12)).hasMessageContaining("8 or 16");
    assertThatThrownBy(() -> named("torus", 7)).hasMessageContaining("rows × columns = n");
    assertThatThrownBy(() -> torus(12, 5)).hasMessageContaining("rows=5");
    assertThatThrownBy(() -> named("social", 16)).hasMessageContaining("expected 32");
    assertThatThrownBy(() -> named("ring", 0)).hasMessageContaining("n=0");
  }

  @Test
  void shouldDefaultToTheMostSquareTorus() {
    assertThat(named("torus", 12).neighbours(0)).containsExactly(1, 3, 4, 8);
    assertThat(torus(12, 4).neighbours(0)).containsExactly(1, 2, 3, 9);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void shouldDrawTheSameConnectedGraphFromTheSameSeed(long seed) {
    Graph regular = regular(33, 4, seed);
    assertThat(regular).isEqualTo(regular(33, 4, seed));
    assertThat(regular.connected()).isTrue();
    for (int i = 0; i < 33; i++) {
      assertThat(regular.degree(i)).as("seed " + seed).isEqualTo(4);
    }
    Graph any = erdosRenyi(40, 0.15, seed);
    assertThat(any).isEqualTo(erdosRenyi(40, 0.15, seed));
    assertThat(any.connected()).isTrue();
    assertThat(regular).isNotEqualTo(regular(33, 4, seed + 1));
  }

  @Test
  void shouldReachTheDensestAndTheSparsestRegularGraph() {
    assertThat(regular(6, 5, 1)).isEqualTo(named("complete", 6));
    Graph ring = regular(9, 2, 1);
    assertThat(ring.connected()).isTrue();
    assertThat(ring.maxDegree()).isEqualTo(2);
  }

  @Test
  void shouldRefuseImpossibleRandomGraphs() {
    assertThatThrownBy(() -> named("random-regular", 7)).hasMessageContaining("n × degree even");
    assertThatThrownBy(() -> regular(4, 4, 1)).hasMessageContaining("degree < n");
    assertThatThrownBy(() -> erdosRenyi(50, 0.001, 1))
        .hasMessageContaining("no connected graph")
        .hasMessageContaining("ln n / n");
  }

  @Test
  void shouldReadEdgesAsPeopleWriteThem() {
    List<Edge> edges = EdgeList.parse(List.of("# mine", "0 1", " 2,1  # and", "", "2 - 3"));
    assertThat(edges).containsExactly(new Edge(0, 1), new Edge(1, 2), new Edge(2, 3));
    assertThat(EdgeList.nodes(edges)).isEqualTo(4);
    assertThat(Topologies.named("edges", 4, new TopologyOptions(0, 0, 0, 0, 0, edges)))
        .isEqualTo(named("chain", 4));
    assertThatThrownBy(() -> EdgeList.parse(List.of("0 1", "one two")))
        .hasMessageContaining("line 2")
        .hasMessageContaining("one two");
    assertThatThrownBy(() -> EdgeList.parse(List.of("4 4"))).hasMessageContaining("line 1");
  }

  @Test
  void shouldSpanAGraphByShortestPaths() {
    Graph torus = named("torus", 16);
    Graph tree = SpanningTree.of(torus, 5);
    assertThat(tree.isTree()).isTrue();
    assertThat(tree.distancesFrom(5)).containsExactly(torus.distancesFrom(5));
    Graph parts = Graph.of(4, List.of(new Edge(0, 1)));
    assertThatThrownBy(() -> SpanningTree.of(parts, 0))
        .hasMessageContaining("reaches 2 of n=4")
        .hasMessageContaining("3 parts");
  }

  @Test
  void shouldMirrorTheSecondOfTwoTrees() {
    DoubleTrees trees = DoubleTrees.binary(16);
    int bothInner = 0;
    for (int i = 0; i < 16; i++) {
      assertThat(trees.a().degree(i)).isEqualTo(trees.b().degree(15 - i));
      bothInner += trees.a().degree(i) > 1 && trees.b().degree(i) > 1 ? 1 : 0;
    }
    assertThat(bothInner).isZero();
  }

  @Test
  void theOnePeerGraphShouldNeedAPowerOfTwo() {
    assertThat(new TimeVaryingExponential(8).period()).isEqualTo(3);
    assertThatThrownBy(() -> new TimeVaryingExponential(12)).hasMessageContaining("power of two");
  }
}
