/**
 * Differential privacy with its account across resumes, secure aggregation, and personal tensors.
 */
@NullMarked
package org.estafette.actor.feature.privacy;

import org.jspecify.annotations.NullMarked;
