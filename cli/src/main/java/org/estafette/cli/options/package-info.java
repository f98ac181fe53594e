/**
 * The options that commands of several packages share. {@code TypedValues} checks their values.
 *
 * <p>Allowed here: picocli, settings, and what an option prints. Not allowed: commands, and options
 * that only one package needs.
 */
@NullMarked
package org.estafette.cli.options;

import org.jspecify.annotations.NullMarked;
