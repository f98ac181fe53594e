package org.estafette.training.transport;

/** Carries frames between a guest and the gateway, in order and at most once. */
@FunctionalInterface
public interface Tunnel {
  /** Takes over the frame, without blocking. */
  void send(Frame frame);
}
