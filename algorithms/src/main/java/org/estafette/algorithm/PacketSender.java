package org.estafette.algorithm;

import org.estafette.memory.Lease;

/**
 * How a host, which holds a part of a model, sends to the others. Hosts have numbers that a run
 * never uses twice. Packets from one host to another arrive once and in order, until either is
 * lost.
 */
public interface PacketSender {
  /** The number of the host at the run's server. */
  int COORDINATOR = 0;

  /** A float32 vector of at least that many elements, whose contents are undefined. */
  Lease lease(long elements);

  /** Sends a packet without waiting, and takes it over. The sender limits how much is under way. */
  void send(int host, Packet packet);
}
