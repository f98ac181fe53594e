package org.estafette.format.tokenizer.jinja;

import org.jspecify.annotations.Nullable;

/** A string after the filter {@code safe}. Jinja escapes what is added to it as HTML. */
record Markup(String text) {
  /** The text of a string or of markup, as HTML. */
  static String escaped(@Nullable Object value) {
    return value instanceof Markup markup
        ? markup.text
        : Values.text(value)
            .replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace(">", "&gt;")
            .replace("'", "&#39;")
            .replace("\"", "&#34;");
  }
}
