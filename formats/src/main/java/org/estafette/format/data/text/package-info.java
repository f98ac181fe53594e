/**
 * Tokenizes plain text that is read whole, and divides it into training and validation. Begin with
 * {@link PlainText}.
 *
 * <p>Allowed here: {@code file}, {@code corpus} and {@code token}. Not allowed: chats, streaming.
 */
@NullMarked
package org.estafette.format.data.text;

import org.jspecify.annotations.NullMarked;
