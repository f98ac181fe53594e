package org.estafette;

import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.actor.session.RunLauncher;
import org.estafette.platform.Platform;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.text.Json;

/** Drives {@code estafette train --processes}, and follows what it records in its folder. */
final class ProcessesDriver implements RunDriver {
  private static final long POLL_MILLIS = 20;

  /** A run that is asked to end removes its shared memory, which a killed one leaves behind. */
  private static final long STOP_SECONDS = 30;

  /** A failover must be over by then, so that a server takes a fault. */
  private static final double SERVER_SECONDS = 120;

  private final RunLauncher launcher =
      Extensions.all(RunLauncher.class).stream()
          .findFirst()
          .orElseThrow(() ->
              new ConfigException(
                  "a run on processes without estafette-cli on the class path (expected all that"
                      + " estafette-actors depends on)"));
  private final TrainingConfig config;
  private final Consumer<Metric> sink;
  private final Listeners listeners;
  private final RunFolder folder;
  private final Path output;
  private final GrowingFile metrics;
  private final GrowingFile printed;

  private final Process process;

  /** A process whose parent has died is no longer found among the descendants. */
  private final Set<ProcessHandle> children = new HashSet<>();

  private double listedAt = Double.NEGATIVE_INFINITY;
  private boolean stopped;

  ProcessesDriver(TrainingConfig config, List<String> options, Path scratch, Consumer<Metric> sink)
      throws IOException {
    config.start().request().resolve(); // A wrong key is refused before a JVM has to start.
    this.config = config;
    this.sink = sink;
    this.listeners = new Listeners(config);
    this.folder = new RunFolder(config.folderOr(scratch));
    this.output = scratch.resolve("launcher.out");
    this.metrics = new GrowingFile(folder.metrics());
    this.printed = new GrowingFile(output);

    List<String> command = new ArrayList<>(List.of("train"));
    command.addAll(
        config.set("management.enabled", true).set("management.writes", true).arguments());
    command.addAll(List.of("--processes", "--plain"));
    command.addAll(options);
    this.process = launcher.start(command, output);
  }

  @Override
  public State advance(double latest) throws IOException, InterruptedException {
    boolean ended = process.waitFor(now() >= latest ? 0 : POLL_MILLIS, TimeUnit.MILLISECONDS);
    if (now() > listedAt + 1) {
      listChildren();
    }
    for (String line : metrics.newLines()) {
      Metric metric = Json.LINES.readValue(line, Metric.class);
      sink.accept(metric);
      if (metric instanceof Metric.ProgressPoint) {
        listeners
            .call(metric, () -> ConfigReader.recorded(folder.config()).tokens())
            .ifPresent(Runnable::run);
      }
    }
    printed.newLines().forEach(config::report);
    return ended ? State.ENDED : State.RUNNING;
  }

  private void listChildren() {
    listedAt = now();
    process.descendants().forEach(children::add);
  }

  @Override
  public String inject(String fault) throws IOException, InterruptedException {
    String json = HoconFile.parse(fault, "the fault").root().render(ConfigRenderOptions.concise());
    double latest = now() + SERVER_SECONDS;
    while (true) {
      Optional<String> answer = launcher.inject(folder.path(), json);
      if (answer.isPresent()) {
        return answer.get();
      }
      if (advance(latest) == State.ENDED || now() > latest) {
        throw new ConfigException("no server has answered, because the run has ended or hangs");
      }
    }
  }

  @Override
  public void stop() {
    if (!stopped && process.isAlive()) {
      stopped = true;
      listChildren();
      Platform.current().processes().askToStop(process);
    }
  }

  @Override
  public TrainingResult result() {
    try {
      boolean finished = launcher.finished(process.exitValue(), output);
      Summary summary = Summary.read(folder.summary());
      String last = summary.checkpoint();
      return new TrainingResult(
          finished, folder.path(), last == null ? null : folder.path().resolve(last), summary);
    } catch (IOException e) {
      throw new TrainingException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() throws IOException {
    stop();
    // This wait ignores an interrupt, with which a test's timeout would leave processes behind.
    process.onExit().completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS).join();
    listChildren();
    children.add(process.toHandle());
    children.forEach(ProcessHandle::destroyForcibly);
    // An orphan looks alive until it is reaped, which a container without an init never does.
    CompletableFuture.allOf(
            children.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, 5, TimeUnit.SECONDS)
        .join();
    if (Files.isDirectory(folder.logs())) {
      Files.copy(
          output, folder.logs().resolve(output.getFileName()), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
