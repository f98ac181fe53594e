/**
 * The subset of Jinja that chat templates use, with Python's semantics. What it lacks is refused by
 * name.
 *
 * <p>Allowed here: templates and the values they are given. Not allowed: files, models.
 */
@NullMarked
package org.estafette.format.tokenizer.jinja;

import org.jspecify.annotations.NullMarked;
