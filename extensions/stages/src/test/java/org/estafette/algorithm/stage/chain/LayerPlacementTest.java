package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.LayerPlacement.Host;
import org.estafette.algorithm.stage.chain.LayerPlacement.Share;
import org.junit.jupiter.api.Test;

class LayerPlacementTest {
  /** 12 blocks of 1 unit of work and 10 bytes, or 8 if recomputed; the head works like 2. */
  private static final LayerCosts COSTS =
      new LayerCosts() {
        @Override
        public int layers() {
          return 12;
        }

        @Override
        public double work(LayerRange range) {
          return range.size() + (range.end() == 12 ? 2 : 0);
        }

        @Override
        public long memory(LayerRange range, int stage, int stages, boolean recompute) {
          return range.size() * (recompute ? 8L : 10L);
        }

        @Override
        public double boundaryBytes() {
          return 100;
        }
      };

  private final LayerPlacement placement = new LayerPlacement(COSTS, (a, b) -> 1e9);

  private static Host host(int id, double speed, long memory) {
    return new Host(id, speed, memory, null);
  }

  private static List<String> shares(Chain chain) {
    return chain.shares().stream().map(s -> s.host().id() + ": " + s.layers()).toList();
  }

  @Test
  void shouldGiveTheLastStageFewerBlocksForItsOutputLayer() {
    Chain chain = placement.place(List.of(host(1, 1, 999), host(2, 1, 999)), 2).orElseThrow();
    assertThat(shares(chain)).containsExactly("1: layers 0-6", "2: layers 7-11");
    assertThat(chain.seconds()).isEqualTo(7);
  }

  @Test
  void shouldDivideBySpeedAndLeaveOutTheSlowestHost() {
    List<Host> hosts = List.of(host(1, 0.1, 999), host(2, 6, 999), host(3, 1, 999));
    assertThat(shares(placement.place(hosts, 2).orElseThrow()))
        .containsExactly("3: layers 0-1", "2: layers 2-11");
  }

  @Test
  void shouldRecomputeOnAFastHostThatIsShortOfMemory() {
    Chain chain = placement.place(List.of(host(1, 9, 40), host(2, 1, 999)), 2).orElseThrow();
    Share fast = chain.shares().getLast();
    assertThat(shares(chain)).containsExactly("2: layers 0-6", "1: layers 7-11");
    assertThat(List.of(fast.recompute(), fast.full())).containsOnly(true);
    assertThat(chain.shares().getFirst().recompute()).isFalse();
  }

  @Test
  void shouldKeepHostsThatCannotReachEachOtherApart() {
    LayerPlacement cut = new LayerPlacement(COSTS, (a, b) -> a.id() + b.id() == 3 ? 0 : 1e9);
    List<Host> hosts = List.of(host(1, 1, 999), host(2, 1, 999), host(3, 1, 999));
    assertThat(cut.place(hosts, 3).orElseThrow().shares().get(1).host().id()).isEqualTo(3);
    assertThat(cut.place(hosts.subList(0, 2), 2)).isEmpty();
  }

  @Test
  void shouldCountBothNeighboursOfAStageOnASlowLink() {
    LayerPlacement slow = new LayerPlacement(COSTS, (a, b) -> 10);
    List<Host> hosts = List.of(host(1, 1, 999), host(2, 1, 999), host(3, 1, 999));
    assertThat(slow.place(hosts, 3).orElseThrow().seconds()).isEqualTo(20);
  }

  @Test
  void shouldMoveTheLayersOfASurvivorOnlyForALargeGain() {
    Host survivor = new Host(1, 1, 999, new LayerRange(7, 12));
    assertThat(shares(placement.place(List.of(survivor, host(2, 1.3, 999)), 2).orElseThrow()))
        .containsExactly("2: layers 0-6", "1: layers 7-11");
    Chain moved = placement.place(List.of(survivor, host(2, 6, 999)), 2).orElseThrow();
    assertThat(moved.seconds()).isEqualTo(2);
  }

  @Test
  void shouldFollowRangesThatAreGivenByHand() {
    List<LayerRange> ranges = List.of(new LayerRange(0, 2), new LayerRange(2, 12));
    assertThat(
            shares(placement.place(List.of(host(1, 1, 100), host(2, 1, 20)), ranges).orElseThrow()))
        .containsExactly("2: layers 0-1", "1: layers 2-11");
  }

  @Test
  void shouldMakeAChainAsShortAsMemoryAllows() {
    List<Host> hosts = IntStream.range(0, 9).mapToObj(i -> host(i, 1, 24)).toList();
    assertThat(placement.shortest(hosts).orElseThrow().shares()).hasSize(4);
    assertThat(placement.shortest(hosts.subList(0, 3))).isEmpty();
  }

  @Test
  void shouldNameAMemoryWithWhichTheModelFits() {
    Host useless = host(2, 1, 7);
    long missing = placement.missing(List.of(host(1, 1, 40), useless));
    assertThat(missing).isEqualTo(7 * 8);
    assertThat(placement.shortest(List.of(host(1, 1, 40), useless, host(3, 1, missing))))
        .isPresent();
    assertThat(placement.missing(List.of())).isEqualTo(12 * 8);
  }
}
