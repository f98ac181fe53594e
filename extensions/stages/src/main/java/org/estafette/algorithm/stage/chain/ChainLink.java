package org.estafette.algorithm.stage.chain;

import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.device.Cancellation;

/** How the driver of a chain, as host 0, talks to the stages. Used by one thread at a time. */
public interface ChainLink extends PacketSender, AutoCloseable {
  /** A packet, which the receiver must close, and the host that sent it. */
  record Received(int host, Packet packet) {}

  /**
   * Waits for the next packet from any stage. While it waits, it should call {@link
   * Cancellation#check} now and then.
   *
   * @throws TrainerLostException if a stage is lost or has failed
   */
  Received receive();

  @Override
  default void close() {}
}
