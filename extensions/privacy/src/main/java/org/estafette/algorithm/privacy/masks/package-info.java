/**
 * Secure aggregation. Allowed here: vectors, numbers, and keys that are passed in. Not allowed:
 * generating secrets.
 */
@NullMarked
package org.estafette.algorithm.privacy.masks;

import org.jspecify.annotations.NullMarked;
