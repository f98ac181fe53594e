package org.estafette.device;

/**
 * A device's operations for decoders of the Llama family, besides those of {@link Device}, whose
 * conventions apply.
 */
public interface DecoderOps {
  /** out row r = table[tokens[r]]. */
  void lookup(DeviceVector out, DeviceVector tokens, DeviceVector table, int rows, int width);

  /** dTable[tokens[r]] += dOut row r. */
  void lookupBackward(
      DeviceVector dTable, DeviceVector tokens, DeviceVector dOut, int rows, int width);

  /**
   * RMS norm (Zhang and Sennrich, 2019) of the rows of {@code in}: out = in·rstd·gamma with rstd =
   * 1/√(mean in² + epsilon).
   *
   * @param rstd one value per row, saved for the gradient
   */
  void rmsNorm(
      DeviceVector out,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector gamma,
      int rows,
      int width,
      float epsilon);

  /** sum = in + branch; out = RMS norm of sum. */
  void residualRmsNorm(
      DeviceVector out,
      DeviceVector sum,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector branch,
      DeviceVector gamma,
      int rows,
      int width,
      float epsilon);

  /** dIn = … (dIn += … if {@code accumulate}); dGamma += …. */
  void rmsNormBackward(
      DeviceVector dIn,
      DeviceVector dGamma,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int width,
      boolean accumulate);

  /**
   * RMS norm of the heads at the beginning of each row, in place.
   *
   * @param x begins with the first row's first head; the rest of a row stays as it is
   * @param kept receives the original heads: rows × heads × headWidth elements
   * @param rstd rows × heads values
   * @param gamma headWidth elements, for all heads
   * @param rowWidth elements from one row to the next
   */
  void headNorm(
      DeviceVector x,
      DeviceVector kept,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int rowWidth,
      int heads,
      int headWidth,
      float epsilon);

  /** Gradient of {@link #headNorm}, in place: d = …; dGamma += …. */
  void headNormBackward(
      DeviceVector d,
      DeviceVector dGamma,
      DeviceVector kept,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int rowWidth,
      int heads,
      int headWidth);

  /**
   * Rotary positions (Su et al., 2021), in place: rotates the heads at the beginning of row r by
   * the angles of position r mod period. Element i of a head's first half is paired with element i
   * of its second half.
   *
   * @param angles for each position headWidth/2 cosines, then headWidth/2 sines
   * @param rowWidth elements from one row to the next
   * @param back whether to rotate by the opposite angles, which is the gradient
   */
  void rotate(
      DeviceVector x,
      DeviceVector angles,
      int rows,
      int period,
      int rowWidth,
      int heads,
      int headWidth,
      boolean back);

  /**
   * SwiGLU (Shazeer, 2020): out = silu(gate)·up. Then x is overwritten with the derivatives of out,
   * for the gradient.
   *
   * @param x rows of 2·width elements: gate, then up
   */
  void swiGlu(DeviceVector out, DeviceVector x, int rows, int width);

  /** GeGLU: as {@link #swiGlu}, with the tanh approximation of GELU in place of silu. */
  void geGlu(DeviceVector out, DeviceVector x, int rows, int width);

  /**
   * Gradient of {@link #swiGlu} or {@link #geGlu}: the derivatives in x become the gradient of the
   * original x.
   */
  void swiGluBackward(DeviceVector x, DeviceVector dOut, int rows, int width);

  /**
   * Attention of the last token of a sequence, with cached keys and values.
   *
   * @param out heads × headWidth elements
   * @param queries likewise
   * @param keys tokens × keyWidth elements
   * @param values likewise
   * @param scratch heads × tokens elements
   * @param tokens sequence length, including the last token; {@link AttentionShape#tokens} is not
   *     read
   */
  void attendLast(
      DeviceVector out,
      DeviceVector queries,
      DeviceVector keys,
      DeviceVector values,
      DeviceVector scratch,
      int tokens,
      AttentionShape shape);

  /**
   * {@link #attendLast} for several rows, whose sequences have their keys and values in any rows of
   * a cache. Row r sees those that {@code lengths[r]} places name, from {@code starts[r]} on. A row
   * that sees none is left as it is.
   *
   * @param out rows × width
   * @param qkv rows × inputWidth, of which the queries are read
   * @param places ints, which are not checked
   * @param lengths one for each row
   * @param scratch (2 × keyWidth + heads) × the largest length
   */
  void attendPaged(
      DeviceVector out,
      DeviceVector qkv,
      DeviceVector keys,
      DeviceVector values,
      DeviceVector places,
      int[] starts,
      int[] lengths,
      DeviceVector scratch,
      AttentionShape s);
}
