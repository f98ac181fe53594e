/** Has a model answer the problems of a step, rewards the answers, and says why none teach. */
@NullMarked
package org.estafette.training.reward;

import org.jspecify.annotations.NullMarked;
