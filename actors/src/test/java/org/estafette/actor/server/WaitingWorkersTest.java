package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.channel.Endpoint;
import org.junit.jupiter.api.Test;

/** When the scripts that are out of data may go on, and when the run is over. */
class WaitingWorkersTest {
  private static final Endpoint MEMBER = new Endpoint("host", "", 1, null);

  private final WorkerRegistry registry = new WorkerRegistry(List.of(), 1);
  private final WaitingWorkers waiting = registry.waiting();
  private final RegisteredWorker a = registry.register("a", null, null, MEMBER);
  private final RegisteredWorker b = registry.register("b", null, null, MEMBER);

  @Test
  void aScriptShouldWaitForOneThatIsAnEpochBehind() {
    waiting.add(a, 2);
    waiting.add(b, 1);
    assertThat(waiting.release()).containsExactly(b);
    assertThat(waiting.allIdle()).isFalse();
    RegisteredWorker again = registry.register("b", null, null, MEMBER);
    waiting.add(again, 2);
    assertThat(waiting.release()).containsExactly(a, again);
  }

  @Test
  void aLostWorkerShouldBeWaitedForButNotOneThatHasLeft() {
    waiting.add(a, 1);
    waiting.gone(b, false);
    assertThat(waiting.missing(2)).isEqualTo(1);
    waiting.gone(registry.register("b", null, null, MEMBER), true);
    assertThat(waiting.missing(2)).isZero();
  }

  @Test
  void theRunShouldBeCompleteOnlyWhenAllReleasedScriptsHaveEnded() {
    waiting.add(a, 1);
    waiting.gone(a, true); // Ctrl+C on its node.
    assertThat(waiting.completed()).isFalse();
    waiting.add(a, 1);
    waiting.add(b, 1);
    waiting.release();
    waiting.gone(a, true);
    assertThat(waiting.completed()).isFalse();
    waiting.gone(b, true);
    assertThat(waiting.completed()).isTrue();
  }
}
