package org.estafette.training.history;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.channel.SendOutcome;
import org.estafette.history.AssignedSteps;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerRecorder;
import org.estafette.history.PushId;
import org.estafette.history.VectorDigest;
import org.estafette.memory.Lease;
import org.estafette.memory.ReadableVector;

/**
 * Records the pushes that this process's workers send and, if the server is in this process, the
 * pushes that it receives and their outcomes. Without a server it takes the events of workers and
 * coordinator. Thread-safe.
 */
public final class HistoryRecorder implements PeerRecorder.Sink, AutoCloseable {
  /** The name of a process that simulates a whole run. */
  public static final String SIMULATION = "simulation";

  private static final String NOT_SENT = "not sent: ";

  private final HistoryFile file;
  private final boolean vectors;
  private final Map<PushId, Integer> undecided = new LinkedHashMap<>();
  private AssignedSteps assigned = new AssignedSteps(false, 1);
  private long turn;
  private double last;

  /**
   * Creates the file of this process.
   *
   * @param folder for the files of all processes
   * @param who name of the process within the run
   * @param oneByOne whether each push increases the version by one
   * @param vectors whether to write each push's vector, too
   * @throws IOException if the file cannot be created
   */
  public HistoryRecorder(Path folder, String who, long run, boolean oneByOne, boolean vectors)
      throws IOException {
    long pid = ProcessHandle.current().pid();
    String name = who.replaceAll("[^A-Za-z0-9._-]+", "-") + "-" + pid + "-" + System.nanoTime();
    ObjectNode first =
        EventFormat.JSON
            .createObjectNode()
            .put("process", who)
            .put("pid", pid)
            .put("run", run)
            .put("one_by_one", oneByOne);
    this.file = new HistoryFile(folder.resolve(name + ".jsonl"), first);
    this.vectors = vectors;
  }

  private void append(HistoryEvent event) {
    file.add(EventFormat.write(event));
  }

  /** Records that a worker has handed a message for the server to the channel. */
  public void sent(double at, Message message) {
    if (message instanceof PseudoGradient push) {

      Header h = push.header();
      append(
          new HistoryEvent.Sent(at, PushId.of(h), h.version(), VectorDigest.of(push)),
          push.delta());
    }
  }

  @Override
  public void add(PeerEvent event) {
    append(event);
  }

  @Override
  public void add(PeerEvent.Sent event, Lease values) {
    append(event, values);
  }

  private void append(HistoryEvent sent, Lease values) {
    ObjectNode line = EventFormat.write(sent);
    if (vectors) {
      line.put("vector", Base64.getEncoder().encodeToString(bytes(values)));
    }
    file.add(line);
  }

  private static byte[] bytes(Lease values) {
    ReadableVector v = values.values();
    long length = values instanceof PrefixLease prefix ? prefix.elements() : v.length();
    ByteBuffer bytes =
        ByteBuffer.allocate(Math.toIntExact(Float.BYTES * length)).order(ByteOrder.LITTLE_ENDIAN);
    for (long i = 0; i < length; i++) {
      bytes.putFloat((float) v.get(i));
    }
    return bytes.array();
  }

  /** Records that a push could not be sent; its vector has been released. */
  public void notSent(double at, Header push, String why) {
    append(new HistoryEvent.Lost(at, PushId.of(push), NOT_SENT + why));
  }

  /** Records that a fault duplicated a push sent by this process. */
  public void duplicated(double at, Header push) {
    append(new HistoryEvent.Duplicated(at, PushId.of(push)));
  }

  /** Whether the event is a loss on the sender's side. */
  static boolean notSent(HistoryEvent event) {
    return event instanceof HistoryEvent.Lost lost && lost.why().startsWith(NOT_SENT);
  }

  /** Whether the connection broke while the push was being sent, so that it may have arrived. */
  static boolean mayHaveArrived(HistoryEvent.Lost lost) {
    return lost.why().equals(NOT_SENT + SendOutcome.PEER_LOST.sentence());
  }

  /** Records that a message has arrived in the server's mailbox. */
  public void received(double at, Message message) {
    if (message instanceof PseudoGradient push) {
      PushId name = PushId.of(push.header());
      HistoryEvent event = new HistoryEvent.Received(at, name, VectorDigest.of(push));
      synchronized (this) {
        undecided.merge(name, 1, Integer::sum);
        last = at;
        append(event);
      }
    }
  }

  /**
   * Called before each event that the server handles. Pushes applied for the same event belong
   * together.
   */
  public synchronized void turn() {
    turn++;
  }

  /** Records a decision of the server. */
  public synchronized void decided(double at, Decision decision) {
    last = at;
    switch (decision) {
      case Decision.Applied a -> {
        Header h = a.header();
        decided(PushId.of(h));
        append(
            new HistoryEvent.Applied(
                at, PushId.of(h), h.generation(), a.version(), a.weight(), turn, assigned.of(a)));
      }
      case Decision.Refused r -> {
        decided(PushId.of(r.header()));
        append(new HistoryEvent.Refused(at, PushId.of(r.header()), r.reason()));
      }
      case Decision.Withdrawn w -> append(HistoryEvent.Withdrawn.of(at, w));
      case Decision.Assigned a -> assigned.add(a);
      default -> {}
    }
  }

  private void decided(PushId name) {
    undecided.computeIfPresent(name, (n, copies) -> copies == 1 ? null : copies - 1);
  }

  /** Records that a server with this generation starts accepting pushes at this version. */
  public synchronized void serving(double at, long generation, long version, AssignedSteps steps) {
    assigned = steps;
    append(new HistoryEvent.Serving(at, generation, version));
  }

  /** Records that the server has stopped. Its unsaved state and its undecided pushes are lost. */
  public synchronized void serverGone(double at) {
    last = at;
    loseUndecided("gone with the server");
    append(new HistoryEvent.ServerGone(at));
  }

  private void loseUndecided(String why) {
    undecided.forEach((name, copies) -> {
      for (int i = 0; i < copies; i++) {
        append(new HistoryEvent.Lost(last, name, why));
      }
    });
    undecided.clear();
  }

  /** Closes the file: this process takes no further part in the run. */
  @Override
  public void close() {
    synchronized (this) {
      loseUndecided("arrived after the run had ended");
    }
    file.close();
  }
}
