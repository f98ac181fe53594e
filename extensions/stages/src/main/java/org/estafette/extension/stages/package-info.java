/** Pipeline stages as the core finds them: the services, and the nodes that are stages. */
@NullMarked
package org.estafette.extension.stages;

import org.jspecify.annotations.NullMarked;
