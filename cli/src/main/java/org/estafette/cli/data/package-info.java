/**
 * The commands that look at data or prepare it without training: {@code data} and {@code
 * tokenizer}.
 *
 * <p>Allowed here: data, tokenizers, and the settings that {@code train} would have. Not allowed:
 * starting a run.
 */
@NullMarked
package org.estafette.cli.data;

import org.jspecify.annotations.NullMarked;
