/**
 * Privacy of the workers' data: worker-level differential privacy , and its account.
 *
 * <p>Allowed here: vectors, numbers, keys that are passed in. Not allowed: generating secrets.
 */
@NullMarked
package org.estafette.algorithm.privacy;

import org.jspecify.annotations.NullMarked;
