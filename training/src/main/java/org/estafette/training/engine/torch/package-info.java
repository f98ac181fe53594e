/**
 * The engine that computes in PyTorch. This is the end in the node; the other is the Python package
 * {@code estafette_engine} among the resources.
 *
 * <p>{@code TorchSearch} starts the Pythons that it finds until one has devices that pass their
 * proof. For each device, a {@code TorchSession} owns one process, in which trainers and scorers
 * each have a {@code Replica}. Requests are lines of JSON followed by bytes, which the module
 * {@code server} answers. A quick step is answered before it is computed, and its failure becomes
 * the answer to that replica's next request. Both ends come from one jar, so this protocol has no
 * version.
 */
@NullMarked
package org.estafette.training.engine.torch;

import org.jspecify.annotations.NullMarked;
