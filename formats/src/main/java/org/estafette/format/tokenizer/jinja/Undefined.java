package org.estafette.format.tokenizer.jinja;

/**
 * An undefined value. It renders as an empty string, is falsy and has no elements.
 *
 * @param name for messages
 */
record Undefined(String name) {}
