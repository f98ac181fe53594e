package org.estafette.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.estafette.actor.session.SoftwareVersions;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.tokenizer.TokenizerCheck;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.Checkpoint;
import org.estafette.training.checkpoint.CheckpointStore;
import org.jspecify.annotations.Nullable;

/** {@code doctor --self-test}: proves that this machine computes, stores and trains correctly. */
record SelfTest(SelfTestReport report, CheckFolder folder) {
  private static final String RUN = "run";
  private static final int WORKERS = 2;

  /** An untrained model has ln 256 = 5.5 nats; on this text, a trained one has less than 1. */
  private static final double LEARNED = 3;

  private static final List<String> SETTINGS =
      List.of(
          "model.gpt.layers=1",
          "model.gpt.heads=2",
          "model.gpt.width=16",
          "model.context=16",
          "model.batch=2",
          "management.enabled=false");

  /** Returns what it has found, or throws. */
  private interface Step {
    String run() throws IOException;
  }

  /** Prints the report, and returns the exit status. */
  static int run(@Nullable ModelProcess model) throws IOException {
    SelfTestReport report =
        new SelfTestReport(
            System.out, System.getProperty("user.name", ""), System.getProperty("user.home", ""));
    CheckFolder folder = CheckFolder.create();
    new SelfTest(report, folder).steps();
    if (model != null) {
      model.findings(folder).forEach(f -> report.add(f.verdict(), f.what(), f.found()));
    }
    ExitStatus status = report.end(folder.path());
    if (status == ExitStatus.OK) {
      folder.delete();
    }
    return status.code();
  }

  private void steps() {
    report.add(Verdict.OK, "estafette", SoftwareVersions.own());
    int processors = Runtime.getRuntime().availableProcessors();
    String system = Platform.current().id() + ", version " + System.getProperty("os.version");
    report.add(Verdict.OK, "platform", system + ", " + processors + " processors");
    report.add(
        Verdict.OK, "JDK", Runtime.version() + " (" + System.getProperty("java.vendor") + ")");
    KernelProcess.findings(folder).forEach(f -> report.add(f.verdict(), f.what(), f.found()));
    DeviceProcess.findings(folder).forEach(f -> report.add(f.verdict(), f.what(), f.found()));
    step("tokenizer", SelfTest::tokenizer);
    step("checkpoint", this::checkpoint);
    step(RUN, this::train);
  }

  private void step(String what, Step step) {
    try {
      report.add(Verdict.OK, what, step.run());
    } catch (IOException | RuntimeException | LinkageError e) {
      boolean ours = e.getClass() == IOException.class;
      report.add(Verdict.BAD, what, ours ? String.valueOf(e.getMessage()) : e.toString());
    }
  }

  private static String tokenizer() {
    TokenizerCheck.run();
    return "Hugging Face's library encodes and decodes";
  }

  /** Twice, because the second must replace one that has been read, which Windows may refuse. */
  private String checkpoint() throws IOException {
    Layout layout = Layout.of("weights", 1 << 16);
    Float32Vector written = Float32Vector.allocate(layout.length());
    Float32Vector read = Float32Vector.allocate(layout.length());
    CheckpointStore store = new CheckpointStore(folder.path().resolve("checkpoints"), 1);
    for (int version = 1; version <= 2; version++) {
      for (long i = 0; i < layout.length(); i++) {
        written.set(i, Math.sin((double) version * i));
      }
      Checkpoint checkpoint =
          Checkpoint.builder("self-test", version)
              .model(layout, written, UnaryOperator.identity())
              .build();
      CheckpointStore.open(store.write(checkpoint))
          .readModel(layout, read, UnaryOperator.identity());
      for (long i = 0; i < layout.length(); i++) {
        if (read.get(i) != written.get(i)) {
          throw new IOException(
              "weight " + i + " is " + read.get(i) + " (expected " + written.get(i) + ")");
        }
      }
    }
    if (store.list().size() != 1) {
      throw new IOException(
          store.list().size() + " checkpoints are left (expected the newest only)");
    }
    return "written, read back and replaced";
  }

  private String train() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int line = 0; line < 1000; line++) {
      text.append("line ").append(line % 97).append(": the quick brown fox\n");
    }
    Path data = Files.writeString(folder.path().resolve("text.txt"), text);
    Path out = folder.path().resolve(RUN);
    List<String> command = new ArrayList<>(ChildJvm.command(folder.log(RUN), ChildJvm.MAIN));
    command.addAll(List.of("train", "--plain", "--processes", "--device=cpu", "--tokens=8000"));
    command.addAll(List.of("--workers=" + WORKERS, "--data=" + data, "--out=" + out));
    SETTINGS.forEach(setting -> command.addAll(List.of("--set", setting)));
    folder.run(RUN, command);
    JsonNode summary = new ObjectMapper().readTree(out.resolve("summary.json").toFile());
    CheckpointStore.open(out.resolve(summary.path("checkpoint").asText()));
    return judge(summary);
  }

  /** Describes a run. Throws unless all workers took part, none died, and the model learned. */
  static String judge(JsonNode summary) throws IOException {
    double loss = summary.path("validation_loss").asDouble(Double.NaN);
    int workers = summary.path("worker_losses").path("each").size();
    int restarts = summary.path("worker_restarts").asInt();
    String found =
        Texts.format(
            "%d worker processes, %d restarts, validation loss %.2f", workers, restarts, loss);
    if (workers == WORKERS && restarts == 0 && loss < LEARNED) {
      return found;
    }
    throw new IOException(
        found + " (expected " + WORKERS + ", none, and less than " + LEARNED + ")");
  }
}
