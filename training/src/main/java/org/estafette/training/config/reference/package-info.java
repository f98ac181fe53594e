/**
 * All keys together. {@link DeclaredKeys} lists the sections, and {@link Reference} makes the
 * reference configuration from them and from the options of the methods. An unknown key is an error
 * that names the nearest known one.
 *
 * <p>May use {@code setting}, {@code key} and {@code section}.
 */
@NullMarked
package org.estafette.training.config.reference;

import org.jspecify.annotations.NullMarked;
