package org.estafette.training.simulation;

import java.io.IOException;
import java.nio.file.Path;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.history.AssignedSteps;
import org.estafette.history.HistoryListener;
import org.estafette.history.PeerRecorder;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.history.HistoryRecorder;
import org.estafette.training.run.RunParts;

/**
 * Writes the history of a simulated run as a real one does, for {@code estafette history check}.
 */
public final class SimulatedHistory implements HistoryListener, AutoCloseable {
  private final HistoryRecorder recorder;
  private final boolean byEpochs;
  private final int batchSize;

  /**
   * Creates the file; close it after the run.
   *
   * @param runFolder used if {@code history.folder} is empty
   * @throws ConfigException if the file cannot be created
   */
  public SimulatedHistory(RunParts parts, Path runFolder) {
    RunConfig config = parts.config();
    byEpochs = parts.budget().byEpochs();
    batchSize = config.model().stepBatch();
    String given = config.output().history().folder();
    Path folder = given.isEmpty() ? runFolder.resolve("history") : Path.of(given);
    try {
      recorder =
          new HistoryRecorder(
              folder,
              HistoryRecorder.SIMULATION,
              SimulatedRun.RUN,
              !config.synchronous(),
              config.output().history().vectors());
    } catch (IOException e) {
      throw new ConfigException("the history cannot be written to " + folder + ": " + e);
    }
  }

  @Override
  public HistoryListener ofPeers() {
    return new PeerRecorder(recorder);
  }

  @Override
  public void sent(double at, PeerId to, Update update) {
    if (to.isServer()) {
      recorder.sent(at, update);
    }
  }

  @Override
  public void duplicated(double at, PeerId to, Update update) {
    if (isPush(to, update)) {
      recorder.duplicated(at, update.header());
    }
  }

  @Override
  public void lost(double at, PeerId to, Update update, String why) {
    if (isPush(to, update)) {
      recorder.notSent(at, update.header(), why);
    }
  }

  /** The slices and sums of a direct exchange have numbers of their own, which are no pushes. */
  private static boolean isPush(PeerId to, Update update) {
    return to.isServer() && update instanceof PseudoGradient;
  }

  @Override
  public void received(double at, PeerId by, int incarnation, Update update) {
    if (by.isServer()) {
      recorder.received(at, update);
    }
  }

  @Override
  public void beforeEvent(double at, PeerId who, int incarnation, Event event) {
    if (who.isServer()) {
      recorder.turn();
    }
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    if (who.isServer()) {
      recorder.decided(at, decision);
    }
  }

  @Override
  public void serverStarted(double at, long generation, long version) {
    recorder.serving(at, generation, version, new AssignedSteps(byEpochs, batchSize));
  }

  @Override
  public void died(double at, PeerId who, int incarnation) {
    if (who.isServer()) {
      recorder.serverGone(at);
    }
  }

  @Override
  public void close() {
    recorder.close();
  }
}
