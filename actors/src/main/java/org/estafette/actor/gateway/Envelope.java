package org.estafette.actor.gateway;

/**
 * A control message on a link.
 *
 * @param worker the guest's number for the worker or host that it concerns; 0 if it concerns none,
 *     or names the worker by its slot
 */
record Envelope(int worker, Object message) {
  static Envelope of(Object message) {
    return new Envelope(0, message);
  }
}
