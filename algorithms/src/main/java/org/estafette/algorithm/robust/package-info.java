/**
 * Aggregation rules: how several pushes are combined. Those that tolerate faulty workers are in the
 * module {@code methods}.
 *
 * <p>Allowed here: flat vectors and outer optimizers. Not allowed: messages, time, who sent what.
 */
@NullMarked
package org.estafette.algorithm.robust;

import org.jspecify.annotations.NullMarked;
