package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.offset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against clients that use only Python's standard library. */
@Timeout(150)
@Tag("system")
final class ProcessTrainerTest {
  private static final Layout LINE = Layout.builder().add("slope", 1).add("offset", 1).build();
  private static final int SLOPE = 0;
  private static final int OFFSET = Layout.ALIGNMENT;

  @TempDir Path dir;

  private static TrainerPlan plan(Layout layout, double timeout) {
    return plan(layout, timeout, false);
  }

  private static TrainerPlan plan(Layout layout, double timeout, boolean skipsRounds) {
    return new TrainerPlan(
        layout,
        UnaryOperator.identity(),
        _ -> LearningRate.constant(0.5),
        0.5,
        2,
        false,
        skipsRounds,
        BufferDamping.NONE,
        null,
        timeout,
        (steps, tokens) -> {});
  }

  private Processes processes(List<String> command) {
    return new Processes(command, Python.HOME, dir, "", new ProcessShare(1, 1, "cpu"));
  }

  private Processes processes(Platform platform, String transport, List<String> command) {
    return new Processes(
        platform, transport, command, Python.HOME, dir, "", new ProcessShare(1, 1, "cpu"));
  }

  /** A client that joins with one tensor w of four numbers and then runs {@code body}. */
  private List<String> script(String body) throws IOException {
    Path script = dir.resolve("script.py");
    Files.writeString(
        script,
        """
        import json, os, socket, sys, time
        address = os.environ["ESTAFETTE_SOCKET"]
        if address.startswith("tcp://"):
            port, token = address.rsplit(":", 1)[1].split("/")
            lines = socket.create_connection(("127.0.0.1", int(port)))
            lines.sendall(token.encode() + bytes([10]))
        else:
            lines = socket.socket(socket.AF_UNIX)
            lines.connect(address)
        lines = lines.makefile("rw")
        def say(message):
            print(json.dumps(message), file=lines, flush=True)
        def heard():
            return json.loads(lines.readline())["do"]
        say({"join": 1, "tensors": [["w", [4]]], "stacks": 40})
        """
            + body);
    return Python.command("", script);
  }

  private static Float32Vector line(double slope, double offset) {
    Float32Vector v = Float32Vector.allocate(LINE.length());
    v.set(SLOPE, slope);
    v.set(OFFSET, offset);
    return v;
  }

  @Test
  void shouldTrainInTheProcessAndReadItsParameters() {
    try (Processes processes = processes(Python.example("protocol.py"));
        LocalTrainer trainer = processes.newTrainer(0, plan(LINE, 60))) {
      Float32Vector delta = Float32Vector.allocate(LINE.length());
      trainer.load(line(2, 0));
      TrainedRound round = trainer.train(new TrainOrder(200, 1, 0, 0, 1), () -> false);
      trainer.pseudoGradient(delta);
      assertThat(round.steps()).isEqualTo(200);
      assertThat(round.tokens()).isEqualTo(200);
      assertThat(round.rate()).isEqualTo(100);
      assertThat(round.lastLoss()).isLessThan(round.meanLoss());
      // Δ = start − end, and the data lies on y = 3x + 1.
      assertThat(delta.get(SLOPE)).isCloseTo(-1, offset(0.05));
      assertThat(delta.get(OFFSET)).isCloseTo(-1, offset(0.05));

      trainer.load(line(2, 0));
      trainer.train(new TrainOrder(200, 1, 0, 0, 1), () -> false);
      Float32Vector again = Float32Vector.allocate(LINE.length());
      trainer.pseudoGradient(again);
      assertThat(again.get(SLOPE)).isEqualTo(delta.get(SLOPE));
    }
  }

  /** The process reports each step's position as its tokens. */
  @ParameterizedTest
  @CsvSource({"false, 21", "true, 15"})
  void roundsThatAWorkerSkipsShouldSkipNoneOfItsBatches(boolean skipsRounds, long positions)
      throws IOException {
    List<String> command =
        script(
            """
            for line in lines:
                command = json.loads(line)
                if command["do"] == "end":
                    break
                say({"tokens": command.get("at"), "losses": [1, 1]})
            """);
    try (Processes processes = processes(command);
        LocalTrainer trainer =
            processes.newTrainer(0, plan(Layout.builder().add("w", 4).build(), 60, skipsRounds))) {
      assertThat(trainer.train(new TrainOrder(2, 0, 5, 0, 1), () -> false).tokens()).isEqualTo(11);
      assertThat(trainer.train(new TrainOrder(2, 0, 10, 0, 1), () -> false).tokens())
          .isEqualTo(positions);
    }
  }

  @Test
  void shouldMoveAnOverlappedRoundToTheNewBase() {
    try (Processes processes = processes(Python.example("protocol.py"));
        LocalTrainer trainer = processes.newTrainer(0, plan(LINE, 60))) {
      Float32Vector first = Float32Vector.allocate(LINE.length());
      Float32Vector second = Float32Vector.allocate(LINE.length());
      trainer.load(line(2, 0));
      trainer.train(new TrainOrder(5, 0, 0, 0, 1), () -> false);
      var leaving = trainer.startPseudoGradient(first);
      trainer.startOverlap();
      Float32Vector base = line(7, -5);
      boolean[] ended = {false};
      trainer.train(
          new TrainOrder(2, 0, 5, 0, 1),
          () -> {
            if (!leaving.arrived() || ended[0]) {
              return false;
            }
            // The answer to the first push arrives after one step.
            try (var coming = trainer.startBaseUpload(base)) {
              coming.await();
            }
            trainer.endOverlap();
            ended[0] = true;
            return false;
          });
      trainer.pseudoGradient(second);
      assertThat(ended[0]).isTrue();
      // The same two steps from where the first round had ended, but the second from the new base.
      double slope = 2 - first.get(SLOPE);
      double offset = 0 - first.get(OFFSET);
      double[] moved = stepped(slope, offset, 5);
      double[] then = stepped(7 + moved[0], -5 + moved[1], 6);
      assertThat(-second.get(SLOPE)).isCloseTo(moved[0] + then[0], offset(1e-5));
      assertThat(-second.get(OFFSET)).isCloseTo(moved[1] + then[1], offset(1e-5));
    }
  }

  /** By how much one step of the example on shard 0 moves slope and offset. */
  private double[] stepped(double slope, double offset, int at) {
    try (Processes processes = processes(Python.example("protocol.py"));
        LocalTrainer trainer = processes.newTrainer(0, plan(LINE, 60))) {
      Float32Vector delta = Float32Vector.allocate(LINE.length());
      trainer.load(line(slope, offset));
      trainer.train(new TrainOrder(1, 0, at, 0, 1), () -> false);
      trainer.pseudoGradient(delta);
      return new double[] {-delta.get(SLOPE), -delta.get(OFFSET)};
    }
  }

  @Test
  void shouldEvaluateOtherParametersWithoutAffectingTheRound() {
    try (Processes processes = processes(Python.example("protocol.py"));
        LocalTrainer trainer = processes.newTrainer(0, plan(LINE, 60))) {
      trainer.load(line(2, 0));
      assertThat(trainer.evaluate(line(3, 3)).loss()).isCloseTo(2, offset(1e-6));
      trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> true);
      Float32Vector delta = Float32Vector.allocate(LINE.length());
      trainer.pseudoGradient(delta);
      assertThat(delta.squaredNorm()).isZero();
    }
  }

  @Test
  void shouldNameTheTensorsInWhichTheModelsDiffer() {
    Layout other = Layout.builder().add("slope", 2).add("curve", 3).build();
    try (Processes processes = processes(Python.example("protocol.py"))) {
      assertThatThrownBy(() -> processes.newTrainer(0, plan(other, 60)))
          .isInstanceOf(ProcessFailure.class)
          .hasMessageContaining("slope has shape [1] (expected [2])")
          .hasMessageContaining("offset [1] is not in the run's model")
          .hasMessageContaining("curve [3] of the run's model is missing");
    }
  }

  @Test
  void shouldReportHowAProcessEnded() throws IOException {
    List<String> failing =
        script(
            """
            print("reading the data")
            raise ValueError("no data in /nowhere")
            """);
    try (Processes processes = processes(failing)) {
      assertThatThrownBy(() -> processes.newTrainer(0, plan(Layout.of("w", 4), 60)))
          .isInstanceOf(ProcessFailure.class)
          .hasMessageContaining("ended with status 1: ValueError: no data in /nowhere")
          .hasMessageContaining("reading the data");
    }
  }

  @Test
  void shouldRefuseProtocolViolations() throws IOException {
    List<String> babbling = script("print('hello', file=lines, flush=True); time.sleep(60)\n");
    try (Processes processes = processes(babbling)) {
      assertThatThrownBy(() -> processes.newTrainer(0, plan(Layout.of("w", 4), 60)))
          .isInstanceOf(ProcessFailure.class)
          .hasMessageContaining("sent hello (expected a JSON object on a line of its own)");
    }
  }

  @Test
  void shouldTellAProcessWhoseRoundHasDiverged() throws IOException {
    List<String> diverging =
        script(
            """
            while (order := json.loads(lines.readline()))["do"] != "end":
                print(order["do"], order.get("diverged", False), flush=True)
                say({"losses": [None]} if order["do"] == "losses" else {"tokens": 1})
            """);
    try (Processes processes = processes(diverging);
        LocalTrainer trainer = processes.newTrainer(0, plan(Layout.of("w", 4), 60))) {
      Float32Vector w = Float32Vector.allocate(16);
      trainer.load(w);
      TrainedRound round = trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> false);
      assertThat(round.meanLoss()).isNaN();
      trainer.load(w);
      trainer.load(w);
    }
    assertThat(dir.resolve("trainer-0.out"))
        .content()
        .containsSubsequence("read False", "losses False", "read True", "read False");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldKillAProcessThatHangs() throws IOException {
    List<String> hanging =
        script(
            """
            import faulthandler
            faulthandler.register(40)
            def forever():
                time.sleep(600)
            while heard() != "step":
                say({})
            forever()
            """);
    try (Processes processes = processes(hanging);
        LocalTrainer trainer = processes.newTrainer(0, plan(Layout.of("w", 4), 0.03))) {
      trainer.load(Float32Vector.allocate(16));
      assertThatThrownBy(() -> trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> false))
          .isInstanceOf(ProcessFailure.class)
          .hasMessageContaining("hangs: no answer in 1 s: in File")
          .hasMessageContaining("in forever");
    }
  }

  @Test
  void shouldTrainOverTcp() {
    try (Processes processes = processes(Platform.current(), "tcp", Python.example("protocol.py"));
        LocalTrainer trainer = processes.newTrainer(0, plan(LINE, 60))) {
      Float32Vector delta = Float32Vector.allocate(LINE.length());
      trainer.load(line(2, 0));
      trainer.train(new TrainOrder(200, 1, 0, 0, 1), () -> false);
      trainer.pseudoGradient(delta);
      assertThat(delta.get(SLOPE)).isCloseTo(-1, offset(0.05));
    }
  }

  @Test
  @Tag("nightly")
  void shouldSayThatWindowsHasNoStackTracesOfAProcessThatHangs() throws IOException {
    List<String> hanging =
        script(
            """
            print("over", address[:3], "in", os.environ["PYTHONIOENCODING"])
            while heard() != "step":
                say({})
            time.sleep(600)
            """);
    try (Processes processes = processes(Platform.WINDOWS_X86_64, "", hanging);
        LocalTrainer trainer = processes.newTrainer(0, plan(Layout.of("w", 4), 0.03))) {
      trainer.load(Float32Vector.allocate(16));
      assertThatThrownBy(() -> trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> false))
          .hasMessageContaining("printing its stack traces cannot work on windows-x86_64")
          .hasMessageContaining("over tcp in utf-8");
    }
  }

  @Test
  void shouldPassSavedStateToASuccessor() throws IOException {
    List<String> counting =
        script(
            """
            order = json.loads(lines.readline())
            print(order["state"], flush=True)
            say({})
            while (do := heard()) != "end":
                say({"losses": [1], "state": {"epoch": 3}} if do == "losses" else {"tokens": 1})
            """);
    for (int registration = 0; registration < 2; registration++) {
      try (Processes processes = processes(counting);
          LocalTrainer trainer = processes.newTrainer(0, plan(Layout.of("w", 4), 60))) {
        trainer.load(Float32Vector.allocate(16));
        trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> false);
      }
    }
    assertThat(dir.resolve("trainer-0.out"))
        .content()
        .isEqualToNormalizingNewlines("{}\n{'epoch': 3}\n");
  }

  @Test
  void shouldSubmitTheStepsOfAProcessThatFinishes() throws IOException {
    List<String> finite =
        script(
            """
            steps = 0
            while (do := heard()) != "end":
                if do == "step":
                    steps += 1
                    say({"tokens": 7} if steps <= 3 else {"last": True})
                else:
                    say({"losses": [1, 2, 3], "rate": 0.25} if do == "losses" else {})
            """);
    try (Processes processes = processes(finite);
        LocalTrainer trainer = processes.newTrainer(0, plan(Layout.of("w", 4), 60))) {
      Float32Vector w = Float32Vector.allocate(16);
      trainer.load(w);
      TrainedRound round = trainer.train(new TrainOrder(20, 0, 0, 0, 1), () -> false);
      trainer.pseudoGradient(w);
      assertThat(round)
          .isEqualTo(
              new TrainedRound(
                  3, 21, 2, 3, 1.5, 0.25, Double.NaN, false, 21, Coverage.ALL, Map.of()));
      assertThatThrownBy(() -> trainer.load(w))
          .isInstanceOfSatisfying(
              ProcessFailure.class, failure -> assertThat(failure.orderly()).isTrue());
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldLeaveNothingInSharedMemory() throws IOException {
    try (Processes processes = processes(Python.example("protocol.py"));
        LocalTrainer trainer = processes.newTrainer(0, plan(LINE, 60))) {
      assertThat(trainer.dimension()).isEqualTo(LINE.length());
      try (var mapped = Files.lines(Path.of("/proc/self/maps"))) {
        assertThat(mapped.filter(m -> m.contains("estafette-process-")))
            .isNotEmpty()
            .allMatch(m -> m.endsWith(" (deleted)"));
      }
    }
  }
}
