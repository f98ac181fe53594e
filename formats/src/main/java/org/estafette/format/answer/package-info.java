/** Parses what a chat model writes into its reasoning, its text and its tool calls. */
@NullMarked
package org.estafette.format.answer;

import org.jspecify.annotations.NullMarked;
