package org.estafette;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The guarantees of a run under faults, in the simulator and with actors. */
@Timeout(60)
@Tag("system")
@ParameterizedClass(name = "virtual time: {0}")
@ValueSource(booleans = {true, false})
final class FaultyRunsTest {
  private static final int STEPS = 400;
  private static final String NETWORK =
      """
      { kind = lose, probability = 0.1, at = 0, seconds = 1h }
      { kind = duplicate, probability = 0.2, at = 0, seconds = 1h }
      { kind = reorder, probability = 0.2, most = 20ms, at = 0, seconds = 1h }
      { kind = delay, most = 2ms, at = 0, seconds = 1h }
      """;

  @Parameter boolean virtual;
  @TempDir Path dir;

  private TrainingConfig config =
      TrainingConfig.tiny()
          .set("strategy", "async")
          .set("workers.count", 2)
          .set("workers.timeout", "100ms")
          .set("workers.step-seconds", 0.002) // Makes virtual steps as short as real ones.
          .set("management.enabled", false);

  /** A plan, because a real run of this length may be over before a test could inject anything. */
  private RunHistory run(String faults) throws Exception {
    Path plan =
        Files.writeString(dir.resolve("plan.conf"), "faults { seed = 3, list = [" + faults + "] }");
    TrainingConfig planned = config.set("faults.plan", plan);
    try (TestRun run = virtual ? TestRun.inVirtualTime(planned) : TestRun.inThisJvm(planned)) {
      RunHistory history = run.finish();
      assertThat(history.violations()).isEmpty();
      assertThat(history.result().finished()).as("used up its budget").isTrue();
      assertThat(
              history.pushes().stream()
                  .filter(RunHistory.Push::applied)
                  .mapToLong(RunHistory.Push::steps)
                  .sum())
          .as("each step counts once")
          .isEqualTo(STEPS)
          .isEqualTo(history.result().summary().steps());
      assertThat(history.result().summary().finalLoss()).isFinite();
      return history;
    }
  }

  private static List<RunHistory.Push> refused(RunHistory history) {
    return history.pushes().stream().filter(p -> !p.applied()).toList();
  }

  @Test
  void shouldCountEachRoundOnceWhenMessagesAreLostDuplicatedDelayedAndDamaged() throws Exception {
    config = config.set("local-steps.count", 20);
    RunHistory history =
        run(NETWORK + "{ kind = corrupt, probability = 0.1, at = 0, seconds = 1h }");

    // If a fault outlives its run, its effect is reported when the run ends.
    assertThat(history.faults())
        .allMatch(f -> f.ended() != null && f.effects() > 0)
        .extracting(RunHistory.Fault::kind)
        .containsExactlyInAnyOrder("lose", "duplicate", "reorder", "delay", "corrupt");
    assertThat(refused(history)).allMatch(p -> p.refusal().startsWith("duplicate"));
  }

  @Test
  void shouldCountEachRoundOnceWithOverlappedExchanges() throws Exception {
    config = config.set("exchange.overlap", true);
    RunHistory history =
        run(
            NETWORK
                + """
                { kind = poison, who = worker-0, venom = nan, at-version = 1, seconds = 1s }
                { kind = kill, who = worker-1, at-version = 8, downtime = 20ms }
                """);

    assertThat(history.faults())
        .filteredOn(RunHistory.Fault::carriedOut)
        .extracting(RunHistory.Fault::kind)
        .contains("lose", "kill");
    assertThat(refused(history)).anyMatch(p -> p.refusal().contains("not_finite"));
    // Steps taken after an unusable push are reported as wasted.
    assertThat(history.events(RunEvent.of("worker-0", "note")))
        .anyMatch(RunEvent.saying("were discarded: the push before was refused"));
  }

  @Test
  void shouldReplaceAWorkerThatIsKilledAtAVersion() throws Exception {
    RunHistory history = run("{ kind = kill, who = worker-1, at-version = 5, downtime = 20ms }");

    assertThat(history.faults())
        .singleElement()
        .matches(f -> "worker-1".equals(f.target()) && f.text().startsWith("worker-1 is killed"));
    assertThat(history.events(RunEvent.of("worker-1", "lost"))).isNotEmpty();
  }

  @Test
  void shouldRefuseNanPushesAndContinueWithTheOthers() throws Exception {
    // The poison outlasts even a slow run: after it, quarantine would refuse good pushes too.
    RunHistory history =
        run("{ kind = poison, who = worker-0, venom = nan, at-version = 1, seconds = 1h }");

    assertThat(refused(history))
        .isNotEmpty()
        .allMatch(p -> p.worker().equals("worker-0") && p.refusal().contains("not_finite"));
    assertThat(history.faults()).singleElement().matches(f -> f.ended() != null && f.effects() > 0);
  }

  @Test
  void shouldSurviveAFrozenWorkerASlowWorkerAndAPartitionBesideAnotherActorSystem()
      throws Exception {
    ActorSystem<Void> own = ActorSystem.create(Behaviors.empty(), "application");
    try {
      RunHistory history =
          run(
              """
              { kind = freeze, who = worker-0, at-version = 2, seconds = 150ms }
              { kind = slow, who = worker-1, factor = 3, at-version = 2, seconds = 100ms }
              { kind = partition, side = [worker-1], at-version = 4, seconds = 150ms }
              """);

      assertThat(history.faults())
          .allMatch(f -> f.carriedOut() && f.ended() != null)
          .extracting(RunHistory.Fault::kind)
          .containsExactlyInAnyOrder("freeze", "slow", "partition");
      assertThat(own.getWhenTerminated().toCompletableFuture()).isNotDone();
    } finally {
      own.terminate();
    }
  }

  @Test
  void closingShouldNotWaitForAFrozenServer() throws Exception {
    TrainingConfig endless = config.set("tokens", 1_000_000_000).folder(dir.resolve("run"));
    try (TestRun run = virtual ? TestRun.inVirtualTime(endless) : TestRun.inThisJvm(endless)) {
      run.inject("kind = freeze, who = server, seconds = 1h");
      run.timeout(Duration.ofMillis(300));
      assertThatThrownBy(() -> run.await(RunEvent.saying("never")))
          .hasMessageContaining("waited 0.3 s");
    }
  }

  @Test
  void shouldReportFaultsThatCannotBeInjectedAndListThoseWhoAreThere() throws Exception {
    String absent =
        """
        { kind = kill, who = worker-7, at-version = 8 }
        { kind = slow, who = n1, factor = 2, at-version = 8, seconds = 1 }
        """;
    String skew = "{ kind = skew-clock, who = server, offset = 60, at = 0, seconds = 1 }\n";
    if (virtual) {
      assertThatThrownBy(() -> run(absent))
          .hasMessageContaining("worker-7, which this simulation never has");
      assertThat(run(skew).faults()).singleElement().matches(f -> !f.carriedOut());
      return;
    }
    RunHistory history = run(skew + absent);

    assertThat(history.faults())
        .allMatch(
            f -> !f.carriedOut() && f.text().startsWith(f.kind() + " is not carried out here: "))
        .extracting(RunHistory.Fault::target)
        .containsExactly("server", "worker-7", "n1");
    assertThat(history.faults().subList(1, 3))
        .allMatch(f -> f.text().contains("is not in the run (expected one of server, worker-"));
  }
}
