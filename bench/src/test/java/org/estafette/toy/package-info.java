/** A minimal method of each kind, and a command. Each is one file that no other refers to. */
@NullMarked
package org.estafette.toy;

import org.jspecify.annotations.NullMarked;
