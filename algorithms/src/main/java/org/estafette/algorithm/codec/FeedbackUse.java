package org.estafette.algorithm.codec;

import org.apiguardian.api.API;

/**
 * Whether a codec may, must or must not be used with {@link ErrorFeedback}. That depends on its
 * errors: unbiased ones average out over pushes, biased ones accumulate without feedback, and
 * feedback stays bounded only for a contractive codec (whose error is shorter than its input).
 */
@API(status = API.Status.STABLE)
public enum FeedbackUse {
  /** Unbiased without feedback, contractive with it ({@link CodecProvider.Request#feedback}). */
  OPTIONAL,
  /** Contractive but biased: its error would be lost without feedback. */
  NEEDED,
  /**
   * No feedback: the codec loses nothing that matters, or tracks its error itself ({@link
   * PushCodec#memory}).
   */
  OWN
}
