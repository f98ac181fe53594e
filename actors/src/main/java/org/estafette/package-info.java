/**
 * Training from a program of your own: {@link org.estafette.Estafette}.
 *
 * <p>This package follows semantic versioning, as do the types that it returns and throws: what
 * works with one release works with all later ones of the same major version. Records may gain
 * components, so do not call their constructors. Subpackages are internal, apart from the
 * interfaces that docs/bring-your-own.md names.
 */
@NullMarked
package org.estafette;

import org.jspecify.annotations.NullMarked;
