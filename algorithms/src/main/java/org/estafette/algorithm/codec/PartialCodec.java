package org.estafette.algorithm.codec;

import org.estafette.algorithm.Level;
import org.estafette.algorithm.PushPart;
import org.jspecify.annotations.Nullable;

/** A codec with error feedback, whose pushes may carry only a part of the model. */
interface PartialCodec {
  /** Says whether the next push must carry every parameter. */
  void whole(boolean needed);

  /** Passes on the level that the server would like, to a codec that can choose. */
  default void level(@Nullable Level chosen) {}

  /** The part that the latest push has carried; null for every parameter. */
  @Nullable PushPart part();
}
