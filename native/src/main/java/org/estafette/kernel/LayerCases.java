package org.estafette.kernel;

import static org.estafette.kernel.KernelCase.close;

import java.util.List;

/** What {@link KernelCheck} asks of the kernels of a model's layers: each of their methods. */
final class LayerCases {
  private static final int ROWS = 5;

  /** Several vectors of any width, and a part of one. */
  private static final int WIDTH = 83;

  private static final int N = ROWS * WIDTH;

  private LayerCases() {}

  static List<KernelCase<RowKernels>> rows() {
    return List.of(
        close(
            "multiplyRow",
            (k, o) -> {
              long matrix = o.floats(WIDTH * 20);
              k.multiplyRow(row(o), o.floats(20), matrix, WIDTH, 20, WIDTH, false);
              k.multiplyRow(o.floats(20), row(o), matrix, WIDTH, WIDTH, 20, true);
            }),
        close(
            "layerNorm",
            (k, o) ->
                k.layerNorm(all(o), column(o), column(o), all(o), row(o), row(o), ROWS, WIDTH)),
        close(
            "residualLayerNorm",
            (k, o) ->
                k.residualLayerNorm(
                    all(o), all(o), column(o), column(o), all(o), all(o), row(o), row(o), row(o),
                    ROWS, WIDTH)),
        close(
            "layerNormBackward",
            (k, o) ->
                k.layerNormBackward(
                    all(o), row(o), row(o), all(o), all(o), column(o), column(o), row(o), ROWS,
                    WIDTH, true)),
        close("addBias", (k, o) -> k.addBias(all(o), row(o), ROWS, WIDTH)),
        close("biasGradient", (k, o) -> k.biasGradient(row(o), all(o), ROWS, WIDTH)),
        close("biasGelu", (k, o) -> k.biasGelu(all(o), all(o), row(o), ROWS, WIDTH)),
        close(
            "biasGeluBackward", (k, o) -> k.biasGeluBackward(all(o), row(o), all(o), ROWS, WIDTH)),
        close("biasRelu", (k, o) -> k.biasRelu(all(o), row(o), ROWS, WIDTH)),
        close("reluBackward", (k, o) -> k.reluBackward(all(o), all(o), N)),
        close("biasTanh", (k, o) -> k.biasTanh(all(o), row(o), ROWS, WIDTH)),
        close("tanhBackward", (k, o) -> k.tanhBackward(all(o), all(o), N)),
        close("causalSoftmax", (k, o) -> k.causalSoftmax(all(o), WIDTH, ROWS, WIDTH, 62, 3)),
        close(
            "crossEntropy",
            (k, o) -> o.result(k.crossEntropy(all(o), o.indices(ROWS, WIDTH), ROWS, WIDTH))),
        close(
            "crossEntropyBackward",
            (k, o) ->
                o.result(k.crossEntropyBackward(all(o), o.indices(ROWS, WIDTH), ROWS, WIDTH, 8))),
        close("add", (k, o) -> k.add(all(o), all(o), all(o), N)),
        close("sgdStep", (k, o) -> k.sgdStep(all(o), all(o), N, 0.3f, 0.1f, 0.7f)),
        close(
            "momentumStep",
            (k, o) -> k.momentumStep(all(o), all(o), all(o), N, 0.3f, 0.9f, true, 0.1f, 0.7f)),
        close(
            "adamWStep",
            (k, o) ->
                k.adamWStep(
                    all(o),
                    all(o),
                    o.positive(N),
                    all(o),
                    N,
                    0.9f,
                    0.95f,
                    1e-8f,
                    0.9f,
                    0.3f,
                    2,
                    0.7f)));
  }

  static List<KernelCase<DecoderKernels>> decoder() {
    return List.of(
        close(
            "rmsNorm", (k, o) -> k.rmsNorm(all(o), column(o), all(o), row(o), ROWS, WIDTH, 1e-5f)),
        close(
            "residualRmsNorm",
            (k, o) ->
                k.residualRmsNorm(
                    all(o), all(o), column(o), all(o), all(o), row(o), ROWS, WIDTH, 1e-5f)),
        close(
            "rmsNormBackward",
            (k, o) ->
                k.rmsNormBackward(
                    all(o), row(o), all(o), all(o), column(o), row(o), ROWS, WIDTH, true)),
        close(
            "rotate",
            (k, o) -> k.rotate(o.floats(2 * N), o.floats(2 * WIDTH), ROWS, 2 * WIDTH, false)),
        close(
            "scoreKeys",
            (k, o) ->
                k.scoreKeys(o.floats(7), o.floats(48), o.floats(500), 100, o.indices(7, 5), 7, 48)),
        close(
            "addValues",
            (k, o) ->
                k.addValues(o.floats(87), o.floats(7), o.floats(500), 100, o.indices(7, 5), 7, 87)),
        close("swiGlu", (k, o) -> k.swiGlu(all(o), o.floats(2 * N), ROWS, WIDTH)),
        close("geGlu", (k, o) -> k.geGlu(all(o), o.floats(2 * N), ROWS, WIDTH)),
        close("swiGluBackward", (k, o) -> k.swiGluBackward(o.floats(2 * N), all(o), ROWS, WIDTH)));
  }

  static List<KernelCase<AttentionKernels>> attention() {
    int keys = 40;
    int n = keys * AttentionKernels.BLOCK;
    return List.of(
        close("softmax", (k, o) -> k.softmax(o.floats(n), keys, 8, 24, 3)),
        close(
            "softmaxBackward", (k, o) -> k.softmaxBackward(o.floats(n), o.floats(n), keys, 0.5f)));
  }

  private static long all(RandomOperands o) {
    return o.floats(N);
  }

  private static long row(RandomOperands o) {
    return o.floats(WIDTH);
  }

  private static long column(RandomOperands o) {
    return o.positive(ROWS);
  }
}
