package org.estafette.kernel;

/**
 * {@link DecoderKernels} on the {@link ComputeThreads}. Those for one row stay on the calling
 * thread.
 */
public record ParallelDecoderKernels(DecoderKernels kernels) implements DecoderKernels {
  @Override
  public void rmsNorm(
      long out, long rstd, long in, long gamma, int rows, int width, float epsilon) {
    KernelCall.overRows(rows, width)
        .split(out)
        .split(rstd, 1)
        .split(in)
        .with(gamma)
        .withFloat(epsilon)
        .run(
            kernels,
            (k, p) ->
                k.rmsNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.floatValue()));
  }

  @Override
  public void residualRmsNorm(
      long out,
      long sum,
      long rstd,
      long in,
      long branch,
      long gamma,
      int rows,
      int width,
      float epsilon) {
    KernelCall.overRows(rows, width)
        .split(out)
        .split(sum)
        .split(rstd, 1)
        .split(in)
        .split(branch)
        .with(gamma)
        .withFloat(epsilon)
        .run(
            kernels,
            (k, p) ->
                k.residualRmsNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.floatValue()));
  }

  @Override
  public void rmsNormBackward(
      long dIn,
      long dGamma,
      long dOut,
      long in,
      long rstd,
      long gamma,
      int rows,
      int width,
      boolean accumulate) {
    KernelCall.overSummedRows(rows, width)
        .split(dIn)
        .summed(dGamma, width)
        .split(dOut)
        .split(in)
        .split(rstd, 1)
        .with(gamma)
        .with(accumulate)
        .run(
            kernels,
            (k, p) ->
                k.rmsNormBackward(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.flag()));
  }

  @Override
  public void rotate(long x, long angles, int heads, int width, boolean back) {
    kernels.rotate(x, angles, heads, width, back);
  }

  @Override
  public void swiGlu(long out, long x, int rows, int width) {
    overGates(rows, width)
        .split(out)
        .split(x, 2L * width)
        .run(kernels, (k, p) -> k.swiGlu(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void geGlu(long out, long x, int rows, int width) {
    overGates(rows, width)
        .split(out)
        .split(x, 2L * width)
        .run(kernels, (k, p) -> k.geGlu(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void swiGluBackward(long x, long dOut, int rows, int width) {
    overGates(rows, width)
        .split(x, 2L * width)
        .split(dOut)
        .run(kernels, (k, p) -> k.swiGluBackward(p.address(), p.address(), p.size(), p.width()));
  }

  private static KernelCall overGates(int rows, int width) {
    return KernelCall.over(rows, width, KernelCall.grain(2L * width));
  }

  @Override
  public void scoreKeys(
      long scores, long query, long keys, int ld, long places, int count, int width) {
    kernels.scoreKeys(scores, query, keys, ld, places, count, width);
  }

  @Override
  public void addValues(
      long out, long weights, long values, int ld, long places, int count, int width) {
    kernels.addValues(out, weights, values, ld, places, count, width);
  }
}
