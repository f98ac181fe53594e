/**
 * The engine that computes in PyTorch. This is the end in the node; the other is the Python package
 * {@code estafette_engine} among the resources.
 */
@NullMarked
package org.estafette.training.engine.torch;

import org.jspecify.annotations.NullMarked;
