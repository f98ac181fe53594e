/** A mixture of paths as the core finds it: the services, and the nodes that are module servers. */
@NullMarked
package org.estafette.extension.paths;

import org.jspecify.annotations.NullMarked;
