package org.estafette.cli.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.estafette.training.checkpoint.ServerGenerations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ElectionTest {
  @TempDir Path dir;
  private long seconds;

  private Election task() {
    return new Election(dir, Duration.ofSeconds(10), () -> seconds * 1_000_000_000L);
  }

  @Test
  void onlyOneOfThirtyShouldWin() throws Exception {
    Election.Sight vacant = task().look();
    Callable<Boolean> stand = () -> task().stand(vacant, "task").isPresent();
    try (ExecutorService all = Executors.newFixedThreadPool(30)) {
      assertThat(all.invokeAll(Collections.nCopies(30, stand)))
          .filteredOn(Future::resultNow)
          .hasSize(1);
    }
    assertThat(task().look().state()).isEqualTo(Election.State.STARTING);
  }

  @Test
  void aSilentCoordinatorShouldBeReplacedAndNeverServe() throws IOException {
    Election other = task();
    ServerGenerations.Claim frozen = task().stand(task().look(), "a").orElseThrow();
    for (; seconds < 10; seconds++) {
      assertThat(other.look().state()).isEqualTo(Election.State.STARTING);
    }
    assertThat(other.look().state()).isEqualTo(Election.State.VACANT);
    var _ = other.stand(other.look(), "b").orElseThrow().serve("b", 7);

    assertThatThrownBy(() -> frozen.serve("a", 6))
        .isInstanceOf(ServerGenerations.SupersededException.class);
    frozen.release("finished");
    assertThat(other.look()).isEqualTo(new Election.Sight(Election.State.SERVING, 2, ""));
  }

  @Test
  void theTimeInWhichAllWereSuspendedShouldNotCount() throws IOException {
    Election task = task();
    assertThat(task.stand(task.look(), "a")).isPresent();
    Election.Sight before = task.look();
    seconds += 3600;
    assertThat(task.look()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "finished, FINISHED",
    "stopped by me, STOPPED",
    "interrupted, VACANT",
    "failed: NaN, FAILED"
  })
  void theReasonOfAnEndShouldSayWhetherWorkIsLeft(String reason, Election.State state)
      throws IOException {
    task().stand(task().look(), "a").orElseThrow().release(reason);
    assertThat(task().look().state()).isEqualTo(state);
  }

  @Test
  void aTaskShouldWaitAsLongAsItIsTold() throws IOException {
    Election patient = new Election(dir, Duration.ofSeconds(60), () -> seconds * 1_000_000_000L);
    assertThat(task().stand(task().look(), "a")).isPresent();
    for (; seconds < 60; seconds++) {
      assertThat(patient.look().state()).isEqualTo(Election.State.STARTING);
    }
    assertThat(patient.look().state()).isEqualTo(Election.State.VACANT);
  }

  @ParameterizedTest
  @CsvSource({"1, true, 3", "1, false, 10", "0, true, 10"})
  void aClosedPortShouldShortenOnlyItsOwnersSilence(long reached, boolean closed, int silence)
      throws IOException {
    Election task = task();
    var _ = task().stand(task().look(), "a").orElseThrow().serve("a", 7);
    task.reached(reached, () -> closed);
    for (; seconds < silence; seconds++) {
      assertThat(task.look().state()).isEqualTo(Election.State.SERVING);
    }
    assertThat(task.look().state()).isEqualTo(Election.State.VACANT);
  }
}
