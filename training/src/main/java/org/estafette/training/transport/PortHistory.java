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
import org.estafette.history.HistoryListener;
import org.estafette.history.MessageId;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerRecorder;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.HistorySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.fault.FrameFaultListener;
import org.estafette.training.history.HistoryRecorder;
import org.estafette.training.run.PausableClock;
import org.jspecify.annotations.Nullable;

/**
 * Records the pushes that pass through a node's port, and the decisions of the node's server.
 * Without a server, the workers record their messages themselves, and the port only what becomes of
 * them on the way. Records nothing before {@link #begin}.
 */
public final class PortHistory implements FrameFaultListener, AutoCloseable {
  private final DoubleSupplier clock = new PausableClock(0);
  private volatile @Nullable HistoryRecorder recorder;
  private volatile boolean withoutServer;

  /**
   * Starts recording if the configuration enables the history.
   *
   * @param who names this node within the run
   * @param folder for the files of all nodes, used if {@code history.folder} is empty
   */
  public void begin(RunConfig config, long run, String who, @Nullable Path folder) {
    HistorySection wanted = config.output().history();
    withoutServer = config.withoutServer();
    if (!wanted.record()) {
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
      r.sent(now(), update);
    }
  }

  void notSent(PeerId to, Header header, String why) {
    HistoryRecorder r = recorder;
    if (r == null) {
      return;
    }
    if (betweenPeers(header.sender().slot(), to.slot())) {
      r.add(new PeerEvent.Lost(now(), MessageId.of(header, to), why));
    } else if (!withoutServer && to.isServer()) {
      r.notSent(now(), header, why);
    }
  }

  @Override
  public void lost(FrameHeader frame, String why) {
    if (toServer(frame) || betweenPeers(frame)) {
      notSent(destination(frame), header(frame), why);
    }
  }

  /** A frame has arrived for a participant that is not at this node. */
  void undelivered(FrameHeader frame) {
    if (betweenPeers(frame)) {
      lost(frame, "the receiver is gone");
    }
  }

  @Override
  public void duplicated(FrameHeader frame) {
    HistoryRecorder r = recorder;
    if (r != null && toServer(frame)) {
      r.duplicated(now(), header(frame));
    } else if (r != null && betweenPeers(frame)) {
      r.add(new PeerEvent.Duplicated(now(), MessageId.of(header(frame), destination(frame))));
    }
  }

  private boolean toServer(FrameHeader frame) {
    return !withoutServer && frame.destination() == PeerId.SERVER.slot();
  }

  private boolean betweenPeers(FrameHeader frame) {
    return !PacketFrames.is(frame) && betweenPeers((int) frame.sender(), (int) frame.destination());
  }

  private boolean betweenPeers(int from, int to) {
    return withoutServer && from >= 0 && to >= 0;
  }

  private static PeerId destination(FrameHeader frame) {
    return new PeerId((int) frame.destination());
  }

  /** The fields that identify a push. */
  private static Header header(FrameHeader f) {
    return new Header(
        f.run(), PeerId.worker((int) f.sender()), (int) f.incarnation(), f.sequence(), 0, 0, 0);
  }

  void received(long destination, Update update) {
    HistoryRecorder r = recorder;
    if (r != null && destination == PeerId.SERVER.slot()) {
      r.received(now(), update);
    }
  }

  /** The time of the events that this node records. */
  public double now() {
    return clock.getAsDouble();
  }

  /** A listener for one thread of a run without a server: a worker's, or the coordinator's. */
  public HistoryListener newPeerListener() {
    HistoryRecorder r = recorder;
    return r == null ? HistoryListener.NONE : new PeerRecorder(r);
  }

  /** The server at this node starts to accept pushes. */
  public void serving(long generation, long version, AssignedSteps steps) {
    HistoryRecorder r = recorder;
    if (r != null) {
      r.serving(now(), generation, version, steps);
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
      r.decided(now(), decision);
    }
  }

  /** The server at this node has stopped accepting pushes. */
  public void serverGone() {
    HistoryRecorder r = recorder;
    if (r != null) {
      r.serverGone(now());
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
