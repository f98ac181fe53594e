package org.estafette.format.tokenizer.jinja;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An object with attributes: a {@code loop}, or a {@code namespace()}, through which assignments
 * made in a loop are visible outside it.
 */
record Namespace(Map<String, @Nullable Object> attributes) {}
