/**
 * What the core knows of a model that is divided into stages. The extension {@code stages} divides
 * it.
 */
@NullMarked
package org.estafette.training.feature.stages;

import org.jspecify.annotations.NullMarked;
