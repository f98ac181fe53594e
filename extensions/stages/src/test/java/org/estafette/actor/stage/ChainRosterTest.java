package org.estafette.actor.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.LayerCosts;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feature.stages.StagesSection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChainRosterTest {
  private static final long MB = 1_000_000;

  /** Twelve layers of equal work, and of 10 MB each. */
  private static final LayerCosts COSTS =
      new LayerCosts() {
        @Override
        public int layers() {
          return 12;
        }

        @Override
        public double work(LayerRange range) {
          return range.size();
        }

        @Override
        public long memory(LayerRange range, int stage, int stages, boolean recompute) {
          return range.size() * 10L * MB;
        }

        @Override
        public double boundaryBytes() {
          return 1;
        }
      };

  /**
   * The events are: a host joins (+1, or +1/60 with 60 MB, or +1@6 with the layers from 6 on), it
   * is lost (-1), a chain's worker ends (end0), and seconds pass (wait5). "0:1x6,2x6" is chain 0
   * with six layers on each of hosts 1 and 2.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a new run waits for all its stages | 3 | +1 wait99 | | 2 more of 3 stages
          and says so before anybody has come | 2 | wait1 | | for 2 stages
          hosts left over are spares | 2 | +1 +2 +3 | 0:1x6,2x6 |
          enough spares form a chain | 2 | +1 +2 +3 +4 | 0:1x6,2x6 1:3x6,4x6 |
          a spare steps in at once | 2 | +1 +2 +3 -1 end0 | 0:1x6,2x6 0:3x6,2x6 |
          nothing moves before the worker has ended | 2 | +1 +2 +3 -1 | 0:1x6,2x6 |
          survivors wait a little | 2 | +1 +2 -2 end0 wait9 | 0:1x6,2x6 | up to 10 s
          a replacement gets the gap | 2 | +1 +2 -1 end0 wait9 +3 | 0:1x6,2x6 0:3x6,2x6 |
          then the others take over | 3 | +1 +2 +3 -2 end0 wait10 | 0:1x4,2x4,3x4 0:1x6,3x6 |
          down to a single host | 2 | +1 +2 -2 end0 wait10 | 0:1x6,2x6 0:1x12 |
          a late host restores the chain | 2 | +1 +2 -2 end0 wait10 +3 end0 \
            | 0:1x6,2x6 0:1x12 retire0 0:1x6,3x6 |
          unless it is too small | 2 | +1 +2 -2 end0 wait10 +3/5 | 0:1x6,2x6 0:1x12 |
          layers that do not fit wait | 2 | +1/70 +2/70 -2 end0 wait99 | 0:1x6,2x6 | with 50
          two small ones can replace one | 2 | +1/60 +2/60 -2 end0 +3/30 +4/30 wait10 \
            | 0:1x6,2x6 0:1x6,3x3,4x3 |
          a new run keeps to its length | 2 | +1/40 +2/40 +3/40 wait99 | | fit on 2 of the 3
          a failed link costs no wait | 2 | +1 +2 end0 | 0:1x6,2x6 0:1x6,2x6 |
          all stages can be lost | 2 | +1 +2 -1 -2 end0 | 0:1x6,2x6 | for 2 stages
          a successor goes on with who is left | 2 | +1@6 wait10 | 0:1x12 |
          auto expects nobody | 0 | wait1 | |
          auto waits for memory | 0 | +1/50 +2/50 | | with 20
          auto takes as few as it can | 0 | +1/50 +2/50 +3/70 | 0:1x5,3x7 |
          """)
  void shouldDecide(String name, int count, String events, String actions, String awaited) {
    Play play =
        new Play(wanted("stages.count", count == 0 ? "auto" : String.valueOf(count)), events);
    assertThat(String.join(" ", play.actions)).isEqualTo(actions == null ? "" : actions);
    if (awaited == null) {
      assertThat(play.awaited()).isEmpty();
    } else {
      assertThat(play.awaited()).contains(awaited);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          +1/40 +2 | 0:2x9,1x3 | ''
          +1/80 +2/80 | '' | stages.layers
          +1 +2 -1 end0 wait10 | 0:1x9,2x3 0:2x12 | ''
          """)
  void shouldKeepToLayersThatAreDividedByHand(String events, String actions, String awaited) {
    Play play = new Play(wanted("stages.layers", "[9, 3]"), events);
    assertThat(String.join(" ", play.actions)).isEqualTo(actions);
    assertThat(play.awaited()).contains(awaited);
  }

  private static StagesSection wanted(String key, String value) {
    return ConfigReader.read(null, Map.of(key, value)).section(StagesSection.class);
  }

  private static final class Play {
    final List<String> actions = new ArrayList<>();
    private final ChainRoster roster;
    private double now;

    Play(StagesSection wanted, String events) {
      roster = new ChainRoster(wanted, new LayerPlacement(COSTS, (a, b) -> 1e9), 10);
      for (String event : events.split(" ", -1)) {
        apply(event);
        roster.decide(now).forEach(action -> actions.add(text(action)));
      }
    }

    String awaited() {
      return roster.awaited(now);
    }

    private void apply(String event) {
      String[] numbers = event.replaceFirst("^\\D+", "").split("\\D", -1);
      int first = Integer.parseInt(numbers[0]);
      int last = Integer.parseInt(numbers[numbers.length - 1]);
      switch (event.charAt(0)) {
        case '+' -> {
          long memory = (event.contains("/") ? last : 1000) * MB;
          LayerRange held = event.contains("@") ? new LayerRange(last, 12) : null;
          roster.joined(new LayerPlacement.Host(first, 1, memory, held), now);
        }
        case '-' -> roster.lost(first);
        case 'e' -> roster.ended(first, now);
        default -> now += first;
      }
    }

    private static String text(ChainRoster.Action action) {
      return switch (action) {
        case ChainRoster.Retire r -> "retire" + r.chain();
        case ChainRoster.Form f ->
            f.placed().shares().stream()
                .map(share -> share.host().id() + "x" + share.layers().size())
                .collect(Collectors.joining(",", f.chain() + ":", ""));
      };
    }
  }
}
