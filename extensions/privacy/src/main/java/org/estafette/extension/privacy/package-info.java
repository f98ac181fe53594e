/** Secure aggregation and personal tensors as the core finds them. */
@NullMarked
package org.estafette.extension.privacy;

import org.jspecify.annotations.NullMarked;
