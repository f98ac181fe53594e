/** The operations on images for the CPU, which its device finds as a service. */
@NullMarked
package org.estafette.device.image;

import org.jspecify.annotations.NullMarked;
