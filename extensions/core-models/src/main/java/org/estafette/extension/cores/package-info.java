/** Core models as the core of Estafette finds them. */
@NullMarked
package org.estafette.extension.cores;

import org.jspecify.annotations.NullMarked;
