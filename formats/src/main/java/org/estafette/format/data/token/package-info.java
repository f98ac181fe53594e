/**
 * Keeps tokens on disk. {@link StoredTokens} reads those that other tools have written, in files or
 * in a column, and {@link TokenCache} keeps those that a run makes.
 *
 * <p>Allowed here: {@code file}, {@code folder} and {@code corpus}. Not allowed: tokenizing text.
 */
@NullMarked
package org.estafette.format.data.token;

import org.jspecify.annotations.NullMarked;
