package org.estafette.format.tokenizer.jinja;

import java.util.List;

/**
 * The text that a template has written.
 *
 * @param generated the parts of it that {@code generation} blocks wrote, in order
 */
public record Rendering(String text, List<Span> generated) {
  /** The characters of a text from {@code start} to just before {@code end}. */
  public record Span(int start, int end) {}
}
