package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.server.Server;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.junit.jupiter.api.Test;

/** Tests the checker itself, on servers with deliberate bugs. */
class CheckerMutationTest {
  private static Set<Guarantee> broken(UnaryOperator<Server> mutation) {
    Set<Guarantee> all = EnumSet.noneOf(Guarantee.class);
    for (long seed = 0; seed < 12; seed++) {
      List<Violation> v = new ArrayList<>(ChaosRun.of(ChaosCase.of(seed), mutation).violations());
      v.forEach(x -> all.add(x.guarantee()));
    }
    return all;
  }

  @Test
  void aServerThatWorksBreaksNothing() {
    assertThat(broken(s -> s)).isEmpty();
  }

  @Test
  void aServerThatTakesPushesTwiceShouldBeDetected() {
    assertThat(broken(BuggyServer.Doubling::new)).contains(Guarantee.APPLIED_ONLY_WHAT_CAME);
  }

  @Test
  void aServerWhoseParametersDriftShouldBeDetected() {
    assertThat(broken(BuggyServer.Drifting::new)).contains(Guarantee.PARAMETERS_ARE_THE_REPLAY);
  }

  @Test
  void aServerThatRefusesSilentlyShouldBeDetected() {
    assertThat(broken(BuggyServer.Silent::new)).containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void aServerThatSkipsVersionsShouldBeDetected() {
    assertThat(broken(BuggyServer.Lying::skipping)).contains(Guarantee.VERSIONS_INCREASE);
  }

  @Test
  void aServerThatAppliesTwiceShouldBeDetected() {
    assertThat(broken(BuggyServer.Lying::twice)).contains(Guarantee.APPLIED_AT_MOST_ONCE);
  }

  @Test
  void aServerThatUsesAnOldEpochShouldBeDetected() {
    assertThat(broken(BuggyServer.Lying::old)).containsExactly(Guarantee.ONE_EPOCH_ACCEPTS);
  }
}
