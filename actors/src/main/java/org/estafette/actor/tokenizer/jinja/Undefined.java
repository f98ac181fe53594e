package org.estafette.actor.tokenizer.jinja;

/**
 * An undefined value. It renders as an empty string and is falsy.
 *
 * @param name for messages
 */
record Undefined(String name) {
  @Override
  public String toString() {
    return "";
  }
}
