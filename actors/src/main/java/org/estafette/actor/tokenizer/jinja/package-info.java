/**
 * The subset of Jinja that chat templates use, with Python's semantics.
 *
 * <p>May enter: templates and the values they are given. May not enter: files, models.
 */
@NullMarked
package org.estafette.actor.tokenizer.jinja;

import org.jspecify.annotations.NullMarked;
