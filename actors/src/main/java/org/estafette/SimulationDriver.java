package org.estafette;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.commons.io.IOUtils;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.session.JvmFlags;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.fault.FaultKind;
import org.estafette.notice.Notice;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.simulation.SimulatedHistory;
import org.estafette.training.simulation.SimulatedRun;
import org.jspecify.annotations.Nullable;

/** Drives a run in virtual time, which passes only within {@link #advance}. */
final class SimulationDriver implements RunDriver {
  private final Queue<Metric> unseen = new ArrayDeque<>();
  private final Deque<Closeable> open = new ArrayDeque<>();
  private final Consumer<Metric> sink;
  private final Listeners listeners;
  private final RunFolder folder;
  private final StateCheckpoints checkpoints;
  private final RecordedRun record;
  private final SimulatedRun run;
  private boolean stopped;
  private @Nullable TrainingResult result;

  SimulationDriver(TrainingConfig config, Consumer<Metric> sink) throws IOException {
    if (config.resumes()) {
      throw new ConfigException(
          "a resumed run in virtual time (expected a new one, since a simulation with faults cannot"
              + " be resumed); resume it in this JVM or on processes");
    }
    JvmFlags.check();
    this.sink = sink;
    this.listeners = new Listeners(config);
    OpenedRun opened = config.start().open();
    try {
      RunInputs inputs = opened.openInputs(ReadProgress.NONE, config::report);
      open.push(inputs::close);
      RunParts parts = RunBuilder.build(inputs);
      open.push(parts::close);
      ConfiguredMailbox.check(parts.config());
      for (String key : parts.exchange().notSimulated()) {
        config.report(Notice.caution("no effect in virtual time: " + key));
      }
      parts.cautions().forEach(config::report);
      parts.threads().divide(0); // The workers take turns.
      folder = opened.checked(parts, config::report).begin();
      checkpoints = RecordedRun.checkpoints(folder, parts);
      record = RecordedRun.simulated(folder, parts, checkpoints, unseen::add, config::report);
      open.push(record::close);
      SimulatedHistory history = new SimulatedHistory(parts, folder.path());
      open.push(history::close);
      run = SimulatedRun.takingFaults(parts, record.monitor(), checkpoints, history);
      open.push(run::close);
      run.start();
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public double now() {
    return run.now();
  }

  @Override
  public State advance(double latest) throws IOException {
    BooleanSupplier enough =
        () -> stopped || !unseen.isEmpty() || now() >= latest || !divergence().isEmpty();
    if (result == null) {
      run.run(enough, _ -> {});
      if (run.finished() || stopped || !divergence().isEmpty()) {
        end();
      }
    }
    State state = result != null ? State.ENDED : enough.getAsBoolean() ? State.RUNNING : State.IDLE;
    for (Metric next = unseen.poll(); next != null; next = unseen.poll()) {
      sink.accept(next);
      listeners.call(next, () -> record.monitor().now().budgetTokens()).ifPresent(Runnable::run);
    }
    return state;
  }

  private String divergence() {
    return record.monitor().divergenceReason();
  }

  private void end() throws IOException {
    boolean finished = run.finished();
    if (!stopped) {
      run.validate();
    }
    run.end();
    Path checkpoint =
        checkpoints.writeServerOfSimulation(run.model(), record.monitor().counters(), !stopped);
    RunEnd why =
        finished ? RunEnd.FINISHED : stopped ? RunEnd.INTERRUPTED : new RunEnd.Other(divergence());
    result =
        new TrainingResult(finished, folder.path(), checkpoint, record.finish(checkpoint, why));
    close();
  }

  @Override
  public String inject(String fault) {
    return run.inject(fault).all().map(FaultKind::text).collect(Collectors.joining("; "));
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public TrainingResult result() {
    if (!Objects.requireNonNull(result).finished() && !divergence().isEmpty()) {
      throw new TrainingException("the run ended early: " + divergence());
    }
    return result;
  }

  @Override
  public long leased() {
    return run.leased();
  }

  @Override
  public void close() throws IOException {
    Closeable[] all = open.toArray(Closeable[]::new);
    open.clear();
    IOUtils.close(all);
  }
}
