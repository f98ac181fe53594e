package org.estafette.actor.protocol;

import org.estafette.training.record.PlainText;

/**
 * Which part of a model a host offers to hold. The extension that uses such hosts chooses the name.
 */
public record HostPurpose(String name) {
  public HostPurpose {
    name = PlainText.line(name, PlainText.NAME);
  }
}
