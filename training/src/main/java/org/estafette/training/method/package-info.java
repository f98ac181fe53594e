/**
 * Makes the methods that a configuration names: optimizers, codecs, graphs, mailboxes and the like.
 * It knows nothing of the kind of run in which they are used.
 */
@NullMarked
package org.estafette.training.method;

import org.jspecify.annotations.NullMarked;
