package org.estafette.training.transport;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.DoubleSupplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.channel.FrameHeader;
import org.estafette.history.AssignedSteps;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.HistorySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.fault.FrameFaultListener;
import org.estafette.training.history.HistoryRecorder;
import org.estafette.training.run.PausableClock;
import org.jspecify.annotations.Nullable;

/**
 * Records the pushes that pass through a node's port, and the decisions of the node's server.
 * Records nothing before {@link #begin}.
 */
public final class PortHistory implements FrameFaultListener, AutoCloseable {
  private final DoubleSupplier clock = new PausableClock(0);
  private volatile @Nullable HistoryRecorder recorder;

  /**
   * Starts recording if the configuration enables the history.
   *
   * @param who names this node within the run
   * @param folder for the files of all nodes, used if {@code history.folder} is empty
   */
  public void begin(RunConfig config, long run, String who, @Nullable Path folder) {
    HistorySection wanted = config.output().history();
    if (!wanted.record() || config.withoutServer()) {
      return;
    }
    Path where =
        !wanted.folder().isEmpty()
            ? Path.of(wanted.folder())
            : folder != null
                ? folder
                : Path.of(config.output().runFolder(), config.name() + "-" + who, "history");
    try {
      recorder = new HistoryRecorder(where, who, run, !config.synchronous(), wanted.vectors());
    } catch (IOException e) {
      throw new ConfigException("the history cannot be written to " + where + ": " + e);
    }
  }

  void sent(PeerId to, Update update) {
    HistoryRecorder r = recorder;
    if (r != null && to.isServer()) {
      r.sent(clock.getAsDouble(), update);
    }
  }

  void notSent(PeerId to, Header header, String why) {
    HistoryRecorder r = recorder;
    if (r != null && to.isServer()) {
      r.notSent(clock.getAsDouble(), header, why);
    }
  }

  @Override
  public void lost(FrameHeader frame, String why) {
    HistoryRecorder r = recorder;
    if (r != null && toServer(frame)) {
      r.notSent(clock.getAsDouble(), header(frame), why);
    }
  }

  @Override
  public void duplicated(FrameHeader frame) {
    HistoryRecorder r = recorder;
    if (r != null && toServer(frame)) {
      r.duplicated(clock.getAsDouble(), header(frame));
    }
  }

  private static boolean toServer(FrameHeader frame) {
    return frame.destination() == PeerId.SERVER.slot();
  }

  /** The fields that identify a push. */
  private static Header header(FrameHeader f) {
    return new Header(
        f.run(), PeerId.worker((int) f.sender()), (int) f.incarnation(), f.sequence(), 0, 0, 0);
  }

  void received(long destination, Update update) {
    HistoryRecorder r = recorder;
    if (r != null && destination == PeerId.SERVER.slot()) {
      r.received(clock.getAsDouble(), update);
    }
  }

  /** The server at this node starts to accept pushes. */
  public void serving(long generation, long version, AssignedSteps steps) {
    HistoryRecorder r = recorder;
    if (r != null) {
      r.serving(clock.getAsDouble(), generation, version, steps);
    }
  }

  /** Called before each event that the server at this node handles. */
  public void turn() {
    HistoryRecorder r = recorder;
    if (r != null) {
      r.turn();
    }
  }

  /** A decision of the server at this node. */
  public void decided(Decision decision) {
    HistoryRecorder r = recorder;
    if (r != null) {
      r.decided(clock.getAsDouble(), decision);
    }
  }

  /** The server at this node has stopped accepting pushes. */
  public void serverGone() {
    HistoryRecorder r = recorder;
    if (r != null) {
      r.serverGone(clock.getAsDouble());
    }
  }

  @Override
  public void close() {
    HistoryRecorder r = recorder;
    recorder = null;
    if (r != null) {
      r.close();
    }
  }
}
