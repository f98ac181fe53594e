/**
 * Turns records of chats, completions and preferences into examples: their tokens, and which of
 * them count.
 *
 * <p>Allowed here: tokenizers and templates. Not allowed: files, configuration.
 */
@NullMarked
package org.estafette.format.chat;

import org.jspecify.annotations.NullMarked;
