package org.estafette.actor.data;

/**
 * What {@code Estafette.train} throws if data cannot be read, under the name that programs catch.
 */
public final class UnreadableDataException
    extends org.estafette.format.data.file.UnreadableDataException {
  private static final long serialVersionUID = 1;

  public UnreadableDataException(org.estafette.format.data.file.UnreadableDataException same) {
    super(same);
  }
}
