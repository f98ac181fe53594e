/** What the product tells its user while it works. Only a screen turns a notice into text. */
@NullMarked
package org.estafette.notice;

import org.jspecify.annotations.NullMarked;
