/**
 * The GPUs of this machine, and a Python with PyTorch for them: how one is found or installed.
 *
 * <p>Not allowed here: what the engine does with it.
 */
@NullMarked
package org.estafette.training.python;

import org.jspecify.annotations.NullMarked;
