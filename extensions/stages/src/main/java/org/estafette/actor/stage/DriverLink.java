package org.estafette.actor.stage;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.chain.ChainLink;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.device.Cancellation;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** The packets between a chain's driver and its stages. Thread-safe. */
final class DriverLink implements ChainLink {
  private static final long POLL_MILLIS = 100;

  /** Far more than the driver asks for at once; a stage that floods it must not fill the heap. */
  private static final int MAX_WAITING = 1 << 14;

  private final PacketSender hosts;
  private final Queue<Received> waiting = new ArrayDeque<>();
  private @Nullable String lost;
  private boolean receiving;
  private long received;

  DriverLink(PacketSender hosts) {
    this.hosts = hosts;
  }

  @Override
  public Lease lease(long elements) {
    return hosts.lease(elements);
  }

  @Override
  public void send(int host, Packet packet) {
    hosts.send(host, packet);
  }

  /** Takes a packet over. */
  synchronized void arrived(int from, Packet packet) {
    if (waiting.size() == MAX_WAITING) {
      lose("a stage sends packets that nobody has asked for");
    }
    if (lost != null) {
      packet.close();
    } else {
      waiting.add(new Received(from, packet));
      notifyAll();
    }
  }

  @Override
  public synchronized Received receive() {
    receiving = true;
    try {
      while (waiting.isEmpty()) {
        if (lost != null) {
          throw new TrainerLostException(lost);
        }
        Cancellation.check();
        wait(POLL_MILLIS);
      }
      received++;
      return waiting.remove();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the driver was interrupted");
    } finally {
      receiving = false;
    }
  }

  /** Whether the driver waits for a stage at present. */
  synchronized boolean receiving() {
    return receiving;
  }

  /** The packets that the driver has taken. */
  synchronized long received() {
    return received;
  }

  /**
   * Cuts the link: the driver gets this reason instead of packets, unless the link was cut before.
   */
  synchronized void lose(String why) {
    if (lost == null) {
      lost = why;
      waiting.forEach(r -> r.packet().close());
      waiting.clear();
      notifyAll();
    }
  }

  @Override
  public void close() {
    lose("the chain has ended");
  }
}
