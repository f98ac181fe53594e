/**
 * Differential privacy with its account across resumes, secure aggregation, and personal tensors.
 */
@NullMarked
package org.estafette.training.feature.privacy;

import org.jspecify.annotations.NullMarked;
