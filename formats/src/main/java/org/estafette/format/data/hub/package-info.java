/**
 * Turns the name of a data set on the Hub into files: those of its subset, splits and slices. Begin
 * with {@link HubData}.
 *
 * <p>Allowed here: {@code file}, {@code folder}, and the client in {@code format.hub}. Not allowed:
 * documents, tokens.
 */
@NullMarked
package org.estafette.format.data.hub;

import org.jspecify.annotations.NullMarked;
