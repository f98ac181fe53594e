/** The devices and processors of this machine, and how its workers share them. */
@NullMarked
package org.estafette.training.machine;

import org.jspecify.annotations.NullMarked;
