package org.estafette.algorithm;

/** Messages between participants: small control messages, and updates that carry tensors. */
public sealed interface Message permits Pull, KeyMessage, Update {
  Header header();
}
