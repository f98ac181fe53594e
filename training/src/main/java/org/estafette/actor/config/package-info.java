/**
 * Names that released programs use. Configurations are read in {@code
 * org.estafette.training.config}.
 */
@NullMarked
package org.estafette.actor.config;

import org.jspecify.annotations.NullMarked;
