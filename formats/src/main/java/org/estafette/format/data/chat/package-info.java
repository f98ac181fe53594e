/**
 * Reads the files of chats, completions, preferences and problems into a data set in memory. Begin
 * with {@link ChatData}.
 *
 * <p>Allowed here: {@code file}, {@code folder}, {@code corpus}, and {@code format.chat}, which
 * turns each record into an example. Not allowed: token files, streaming.
 */
@NullMarked
package org.estafette.format.data.chat;

import org.jspecify.annotations.NullMarked;
